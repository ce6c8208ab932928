import { testEveryRestart } from './every-restart'

testEveryRestart(3)
