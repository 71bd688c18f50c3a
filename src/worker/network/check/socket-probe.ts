/** A TCP connection attempt, or a DNS query if `query` is set. UDP needs a query. */
export interface SocketProbe {
  readonly protocol: "tcp" | "udp";
  readonly address: string;
  readonly port: number;
  readonly query?: readonly number[];
}

export interface ProbeResult {
  /** "reset" is the target's own refusal. "rejected" is an ICMP error, as a firewall sends it. */
  readonly outcome: "answered" | "reset" | "rejected" | "timeout";
  /** Header of the DNS response. */
  readonly header?: readonly number[];
}
