/** The JSON fields of all releases. `npm run pin` writes this file. */
import type * as Ofd537b15 from './d537b15/json-fields'
import type * as Of31e4240 from './31e4240/json-fields'
import type * as Of272f08e from './272f08e/json-fields'
import type * as Ofc40eea4 from './c40eea4/json-fields'
import type * as Of3b1e3f6 from './3b1e3f6/json-fields'
import type * as Of181e790 from './181e790/json-fields'
import type * as Of16dbc92 from './16dbc92/json-fields'
import type * as Of2dd22ed from './2dd22ed/json-fields'
import type * as Ofc2ab4d6 from './c2ab4d6/json-fields'
import type * as Ofecd6961 from './ecd6961/json-fields'
import type * as Of2b9e144 from './2b9e144/json-fields'

export type Batch = Ofd537b15.Batch | Of31e4240.Batch | Of272f08e.Batch | Ofc40eea4.Batch | Of3b1e3f6.Batch | Of181e790.Batch | Of16dbc92.Batch | Of2dd22ed.Batch | Ofc2ab4d6.Batch | Ofecd6961.Batch | Of2b9e144.Batch
export type Commands = Ofd537b15.Commands | Of31e4240.Commands | Of272f08e.Commands | Ofc40eea4.Commands | Of3b1e3f6.Commands | Of181e790.Commands | Of16dbc92.Commands | Of2dd22ed.Commands | Ofc2ab4d6.Commands | Ofecd6961.Commands | Of2b9e144.Commands
export type RaftState = Ofd537b15.RaftState | Of31e4240.RaftState | Of272f08e.RaftState | Ofc40eea4.RaftState | Of3b1e3f6.RaftState | Of181e790.RaftState | Of16dbc92.RaftState | Of2dd22ed.RaftState | Ofc2ab4d6.RaftState | Ofecd6961.RaftState | Of2b9e144.RaftState
export type Manifest = Ofd537b15.Manifest | Of31e4240.Manifest | Of272f08e.Manifest | Ofc40eea4.Manifest | Of3b1e3f6.Manifest | Of181e790.Manifest | Of16dbc92.Manifest | Of2dd22ed.Manifest | Ofc2ab4d6.Manifest | Ofecd6961.Manifest | Of2b9e144.Manifest
