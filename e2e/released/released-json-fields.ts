/** The JSON fields that each release added. `npm run pin` writes this file. */
import type * as Ofd537b15 from './d537b15/json-fields'
import type * as Of31e4240 from './31e4240/json-fields'
import type * as Of272f08e from './272f08e/json-fields'
import type * as Ofc40eea4 from './c40eea4/json-fields'
import type * as Of3b1e3f6 from './3b1e3f6/json-fields'
import type * as Of181e790 from './181e790/json-fields'
import type * as Of16dbc92 from './16dbc92/json-fields'
import type * as Ofc2ab4d6 from './c2ab4d6/json-fields'
import type * as Of156e042 from './156e042/json-fields'

export interface AddedIn {
  '0.2.0': Ofd537b15.Added
  '0.3.0': Of31e4240.Added
  '0.4.0': Of272f08e.Added
  '0.5.0': Ofc40eea4.Added
  '0.6.0': Of3b1e3f6.Added
  '0.7.0': Of181e790.Added
  '0.7.1': Of16dbc92.Added
  '0.7.3': Ofc2ab4d6.Added
  '0.7.9': Of156e042.Added
}
