import { openManager } from "../../src/node/manager/manager.ts";
import type { MemberDeps, MemberOptions } from "../../src/node/membership/member-deps.ts";
import { Member as CurrentMember } from "../../src/node/membership/member.ts";
import { runMember } from "../../src/node/membership/run-member.ts";
import type { Channel } from "../../src/system/rpc.ts";
import {
  adaptFiles,
  adaptTransport,
  type ReleasedDeps,
  type ReleasedStart,
} from "./released-deps.ts";

export class Member extends CurrentMember {
  readonly held = this.dependencies;
  readonly #deps: MemberDeps;

  constructor(released: ReleasedDeps<MemberDeps>, options: MemberOptions & ReleasedStart) {
    const deps = {
      ...released,
      directory: adaptFiles(released.directory),
      transport: adaptTransport(released.carrier),
      openManager,
    };
    super(deps, { ...options, initialObjects: options.seed, forceNewCluster: options.alone });
    this.#deps = deps;
  }

  get rootCertificate(): string {
    return this.credentials.root;
  }

  dial(address: string): Channel {
    return this.dialer.certified(address);
  }

  run(signal: AbortSignal): Promise<void> {
    return runMember(this.#deps, this, signal);
  }
}
