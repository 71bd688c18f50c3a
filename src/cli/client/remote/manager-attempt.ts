import { messageOf } from "../../../base/errors.ts";
import type { CliEnvironment } from "../../cli-environment.ts";
import { EXIT, ExitError } from "../../exit.ts";
import type { ManagerView } from "./known-managers.ts";
import { ManagerProbe, type Identity } from "./manager-probe.ts";
import { SshLogin } from "./ssh-login.ts";
import { parseSshHost } from "./ssh.ts";

export interface AttemptOptions {
  readonly cli: CliEnvironment;
  readonly sshOptions: readonly string[];
  /** Returns the reason why this daemon must get no request of the command. */
  readonly refusalOf: (identity: Identity) => string | undefined;
  readonly onChange: () => void;
  readonly onLoss: () => void;
}

/** The login to one host, and the check of its daemon. */
export class ManagerAttempt {
  readonly host: string;
  readonly login: SshLogin;
  failure: string | undefined;
  /** True if the failure is the daemon's identity, not the connection. */
  isRefused = false;
  isFinished = false;
  #identity: Identity | undefined;
  #view: ManagerView | undefined;
  #isLost = false;
  readonly #probe: ManagerProbe;
  readonly #closed = new AbortController();

  constructor(host: string, options: AttemptOptions) {
    const parsed = parseSshHost(host);
    if (!parsed.ok) throw new ExitError(parsed.error, EXIT.failed);
    const args = [...options.sshOptions, ...parsed.value.args];
    this.host = host;
    this.login = new SshLogin(host, args, options.cli, () => {
      this.#isLost = true;
      options.onLoss();
    });
    this.#probe = new ManagerProbe(this.login, this.#closed.signal);
    void this.#check(options)
      .catch((error: unknown) => (this.failure = messageOf(error)))
      .then(() => {
        this.isFinished = true;
        options.onChange();
      });
  }

  /** Set once the daemon has passed the check, and until the connection is lost. */
  get identity(): Identity | undefined {
    return this.#isLost ? undefined : this.#identity;
  }

  /** Set once it has also reached a leader. */
  get view(): ManagerView | undefined {
    return this.#isLost ? undefined : this.#view;
  }

  /** Returns undefined if the daemon is no manager now, or has no leader. */
  async readView(which: "managers" | "all"): Promise<ManagerView | undefined> {
    const nodes = await this.#probe.nodes(which);
    return nodes && this.identity?.clusterId ? { ...this.identity, nodes } : undefined;
  }

  async isWorker(): Promise<boolean> {
    return (await this.#probe.identity().catch(() => undefined))?.state === "active/worker";
  }

  close(): void {
    this.#closed.abort();
    this.#probe.close();
  }

  async #check({ refusalOf, onChange }: AttemptOptions): Promise<void> {
    // In a tunnel, both requests take one round trip. Without one, they share one more login.
    const early = (await this.login.hasTunnel()) ? this.#probe.nodes("managers") : undefined;
    const identity = await this.#probe.identity();
    const refusal = refusalOf(identity);
    if (refusal !== undefined) {
      this.failure = `${this.host} ${refusal}`;
      this.isRefused = true;
      return;
    }
    this.#identity = identity;
    onChange();
    const nodes = await (early ?? this.#probe.nodes("managers"));
    if (nodes && identity.clusterId) this.#view = { ...identity, nodes };
  }
}
