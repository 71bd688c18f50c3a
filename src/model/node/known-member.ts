/** A node as one manager last knew it, in the form of the API. */
export interface MemberJson {
  readonly ID: string;
  readonly Hostname: string;
  readonly Address: string;
  readonly Login: string;
  readonly Manager: boolean;
  readonly Voter: boolean;
  readonly Witness: boolean;
  /** Without a leader: it exchanges Raft messages with the manager that was asked. */
  readonly Answers: boolean;
}
