import { AddAt, AddMany } from './add-dialogs'
import { Attach } from './attach'
import { Choose } from './choose'
import { Confirm } from './confirm'
import { ContextMenu } from './context-menu'
import { Generate, ImportKeys } from './key-dialogs'
import { KeySheet } from './key-sheet'
import { Latency } from './latency'
import { Records } from '../recordings/recordings-sheet'
import { Palette } from './palette'
import { Settings } from './settings'

/** Everything that lies over the window for a moment. */
export function Overlays() {
  return (
    <>
      <ContextMenu />
      <AddMany />
      <AddAt />
      <Attach />
      <Choose />
      <Generate />
      <ImportKeys />
      <Latency />
      <KeySheet />
      <Palette />
      <Records />
      <Settings />
      <Confirm />
    </>
  )
}
