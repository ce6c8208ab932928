/** folder-fetch.ts for a browser. Only nodes in processes of their own keep a roster. */
export class FolderFetch {
  constructor() {
    throw new Error('a node in a browser tab has no folders to fetch from')
  }
}
