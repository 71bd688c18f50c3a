import { rename, rm } from "node:fs/promises";
import { join } from "node:path";
import type { JoinRequest } from "../../api/node-control.ts";
import { must } from "../../base/assert.ts";
import { FAST_TIMING } from "../../raft/options.ts";
import { grpcTransport } from "../../rpc/rpc-transport.ts";
import { readKeyFile, passphraseOf } from "../../security/backup/passphrase.ts";
import { writeBackupFile } from "../../security/backup/backup-file.ts";
import { gossipCipher } from "../../security/gossip-cipher.ts";
import { runConcurrently } from "../../system/async/run-concurrently.ts";
import { parseJoinToken } from "../../system/join-token.ts";
import { exists, writeFileAtomically } from "../../system/real/files.ts";
import { gossipSockets } from "../../system/real/gossip-sockets.ts";
import { formatUnlockKey } from "../../system/unlock-key.ts";
import { takeBackup } from "../state-backup/take-backup.ts";
import { openManager } from "../manager/manager.ts";
import { isVoter, prepareJoin } from "../membership/enrol.ts";
import { Member } from "../membership/member.ts";
import { runManager } from "../membership/run-manager.ts";
import { loadMember, type DaemonDeps } from "../membership/start-member.ts";
import { StateDirectory } from "../state/state-directory.ts";
import type { NodeState } from "../state/state-file.ts";
import { PILOT_FOLDER } from "./record.ts";
import type { PilotState } from "../../features/takeover/core/observed.ts";

const BACKUP_MARK = "backup-saved";
const RESTART_MS = 1000;

interface Running {
  readonly member: Member;
  readonly stop: () => Promise<void>;
}

/**
 * A temporary manager without an agent. It runs inside skeind, from a state directory of its own, so
 * it returns with skeind after a crash or a reboot.
 */
export class Pilot {
  readonly #deps: DaemonDeps;
  readonly #path: string;
  #directory: StateDirectory | undefined;
  #state: NodeState | undefined;
  #running: Running | undefined;

  constructor(deps: DaemonDeps) {
    this.#deps = deps;
    this.#path = join(deps.options.stateDirectory, PILOT_FOLDER);
  }

  get address(): string | undefined {
    return this.#state?.advertiseAddress;
  }

  /** True after a restart under autolock. */
  get isLocked(): boolean {
    return this.#state !== undefined && !this.#running;
  }

  async observe(): Promise<PilotState | undefined> {
    const member = this.#running?.member;
    if (!member) return undefined;
    const hasBackup = await exists(join(this.#path, BACKUP_MARK));
    return { nodeId: member.state.nodeId, isVoter: isVoter(member), hasBackup };
  }

  /** Starts the pilot that the disk has, if any, and if `unlockKey` or no key opens it. */
  async resume(unlockKey?: Uint8Array): Promise<void> {
    if (this.#running || !(await exists(this.#path))) return;
    const directory = (this.#directory ??= await StateDirectory.open(this.#path));
    this.#state = await directory.load();
    if (!this.#state) return this.erase();
    if (unlockKey) await directory.unlock(unlockKey);
    if (await directory.isLocked()) {
      this.#deps.log.warn("the pilot is locked: run the takeover or hand-back again");
      return;
    }
    const { clock, entropy, certificates, log, options } = this.#deps;
    const deps = {
      ...{ clock, entropy, certificates, directory, openManager, log: log.child("pilot") },
      transport: grpcTransport,
      timing: { ...FAST_TIMING, ...options.raft },
      gossip: { network: gossipSockets, cipher: gossipCipher, introducesOnly: true },
    };
    const member = new Member(deps, await loadMember({ ...this.#deps, directory }, this.#state));
    const controller = new AbortController();
    const run = async (signal: AbortSignal): Promise<void> => {
      while (!signal.aborted) {
        await runConcurrently(signal, [
          (inner) => runManager(deps, member, inner),
          (inner) => member.renewer.run(inner),
        ]).catch((error: unknown) => signal.aborted || log.error("the pilot failed", { error }));
        await clock.sleep(RESTART_MS, signal);
      }
    };
    const ended = run(controller.signal);
    const stop = (): Promise<void> => {
      controller.abort();
      return ended;
    };
    this.#running = { member, stop };
  }

  async create(
    request: JoinRequest,
    unlockKey: Uint8Array | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    const { digest } = parseJoinToken(request.joinToken);
    const { state, credentials } = await prepareJoin(request, digest, this.#deps, signal);
    const directory = (this.#directory ??= await StateDirectory.open(this.#path));
    await directory.save(state);
    if (unlockKey) await directory.startLocked(unlockKey);
    await directory.saveCredentials(credentials);
    await directory.save({ ...state, phase: "member" });
    await this.resume();
  }

  /** Returns a line that says where the backup and its key are. */
  async saveBackup(
    name: string,
    unlockKey: Uint8Array | undefined,
    signal: AbortSignal,
  ): Promise<string> {
    const { entropy, options } = this.#deps;
    const base = join(options.stateDirectory, name);
    if (!unlockKey && !(await exists(`${base}.key`))) {
      const text = `${Buffer.from(entropy.bytes(32)).toString("hex")}\n`;
      await writeFileAtomically(`${base}.key`, text, "secret");
    }
    const passphrase = unlockKey
      ? passphraseOf(formatUnlockKey(unlockKey))
      : await readKeyFile(`${base}.key`);
    const manager = must(this.#running?.member.manager, "only a voter saves the backup");
    const file = await takeBackup(manager, { passphrase, allowStale: false }, this.#deps, signal);
    await writeBackupFile(`${base}.backup`, file, passphrase);
    await writeFileAtomically(join(this.#path, BACKUP_MARK), "", "open");
    const key = unlockKey ? "passphrase is the swarm's unlock key" : `key file is ${base}.key`;
    return `Saved ${base}.backup. Its ${key}`;
  }

  async stop(): Promise<void> {
    await this.#running?.member.manager?.transferLeadership();
    await this.#running?.stop();
    this.#running = undefined;
  }

  /** Deletes the files of a stopped pilot. The rename keeps a crash from leaving some of them. */
  async erase(): Promise<void> {
    await this.#directory?.close();
    [this.#directory, this.#state] = [undefined, undefined];
    const trash = `${this.#path}.gone`;
    await rm(trash, { recursive: true, force: true });
    await rename(this.#path, trash);
    await rm(trash, { recursive: true, force: true });
  }
}
