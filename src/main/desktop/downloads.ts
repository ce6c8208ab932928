import { basename, join, resolve } from 'node:path'
import { type Session, app } from 'electron'

/**
 * The window exports files as downloads, each with a save dialog. If `TORUS_LAB_DOWNLOADS` names a folder, they are
 * saved there without one.
 */
export function handleDownloads(session: Session): void {
  const folder = process.env['TORUS_LAB_DOWNLOADS']
  session.on('will-download', (_event, item) => {
    const name = basename(item.getFilename()) || 'torus-lab-export'
    if (folder) item.setSavePath(resolve(folder, name))
    else item.setSaveDialogOptions({ title: 'Export', defaultPath: join(app.getPath('downloads'), name) })
  })
}
