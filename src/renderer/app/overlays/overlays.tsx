import { AddAt, AddMany } from './add-dialogs'
import { Attach } from './attach'
import { Choose } from './choose'
import { Confirm } from './confirm'
import { ContextMenu } from './context-menu'
import { Generate, ImportKeys } from './key-dialogs'
import { KeySheet } from '../palette/key-sheet'
import { Latency } from './latency'
import { LookUpId } from './look-up-id'
import { NewRing } from './new-ring'
import { Recordings } from '../../features/recordings/recordings-sheet'
import { ShareDialog } from '../../features/share/share-dialog'
import { Palette } from '../palette/palette'
import { IS_IN_TAB } from '../../ui/runtime'
import { Settings } from './settings'

/** All dialogs and the context menu. */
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
      <LookUpId />
      <NewRing />
      <KeySheet />
      <Palette />
      <Recordings />
      <Settings />
      {/* A tab has no server to share, and its file must stay small. */}
      {IS_IN_TAB ? null : <ShareDialog />}
      <Confirm />
    </>
  )
}
