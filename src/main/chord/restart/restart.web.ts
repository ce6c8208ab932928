/** restart.ts for a browser. Only nodes in processes of their own keep a roster. */
export class Restart {
  constructor() {
    throw new Error('a node in a browser tab keeps no roster')
  }
}
