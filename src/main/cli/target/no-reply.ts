import { OptionError } from '../../startup/options'

/** No complete reply came from the lab. Unlike a refusal, this leaves open whether the lab ran the request. */
export class NoReplyError extends OptionError {
  override name = 'NoReplyError'
}
