// Original file: proto/services.proto


export interface RaftInviteRequest {
  'group'?: (string);
  /**
   * Only asks whether the node would become a member.
   */
  'isTrial'?: (boolean);
}

export interface RaftInviteRequest__Output {
  'group': (string);
  /**
   * Only asks whether the node would become a member.
   */
  'isTrial': (boolean);
}
