import { readingOf, type PathFault, type PathSample, type Reading } from "./path-sample.ts";
import type { Path } from "./paths.ts";
import { TASK_PORT, type ProbeTarget } from "./probed-peers.ts";

export interface PathProbe {
  readonly path: Path;
  readonly echoCount: number;
  /** Zero until the peer has told its MTU, which earlier releases do not. */
  readonly fullBytes: number;
  readonly targets: readonly ProbeTarget[];
}

/** Length of a round, and timeout of its probes. The limits below count rounds. */
export const PATH_ROUND_MS = 2_000;
const AVOID_AFTER = 3;
const REPORT_AFTER = 5;
/** A peer that has never answered may still be setting up its end. */
const REPORT_NEW_AFTER = 10;
const LOST_AFTER = 10;
/** Enough to tell a loss of 25 % from one of 1 %. */
export const ECHOES_PER_INSPECTION = 10;

/** The history of one path. It is probed in turn with the others, and in every round while in doubt. */
export class PathState {
  #path: Path;
  #peerMtu = 0;
  #reading: Reading = "clean";
  #fault: PathFault | undefined;
  /** Rises with each bad round, and falls with each good one. */
  #score = 0;
  #silentRounds = 0;
  #echoesWhileDown = 0;
  #roundsWithoutTask = 0;
  #hasTaskAnswered = false;
  #responder: ProbeTarget | undefined;
  /** The gateway or task that answered last. */
  #provenAddress: string | undefined;
  #isAvoided = false;
  #isConfirmed = false;
  #isInspected = false;

  constructor(path: Path) {
    this.#path = path;
  }

  get path(): Path {
    return this.#path;
  }

  /** Returns the state for a changed path. A peer that returns from silence starts without a history. */
  withPath(path: Path): PathState {
    if (this.#path.isDown && !path.isDown && !this.#losesPackets) return new PathState(path);
    if (!this.#path.isDown && path.isDown) this.#roundsWithoutTask = this.#silentRounds;
    this.#path = path;
    return this;
  }

  get isUrgent(): boolean {
    return this.#path.isDown ? !this.isLost : this.#score > 0 || this.#isInspected;
  }

  /** The fault of at least two recent rounds. The leader knows of a down peer's silence already. */
  get fault(): PathFault | undefined {
    if (this.#path.isDown && !this.#losesPackets) return undefined;
    return this.#score > 1 || this.#isConfirmed ? this.#fault : undefined;
  }

  get isConfirmed(): boolean {
    return this.#isConfirmed && this.fault !== undefined;
  }

  /** Packet loss also interrupts the peer's session, so this path's score must survive while the peer is down. */
  get #losesPackets(): boolean {
    return this.#score > 0 && this.#fault !== "pathBlocked" && !this.isSilent;
  }

  /** A down peer's tasks are used only while one of them answers. */
  get isAvoided(): boolean {
    const { isDown, isTrusted, targets } = this.#path;
    if (!isDown) return this.#isAvoided && !isTrusted;
    const limit = this.#hasTaskAnswered ? AVOID_AFTER : 1;
    return targets.some(isTask) && this.#roundsWithoutTask >= limit;
  }

  /** True if the peer's daemon keeps answering, although the leader has lost it. */
  get isCutOff(): boolean {
    return this.#path.isDown && this.#echoesWhileDown >= REPORT_AFTER;
  }

  get isSilent(): boolean {
    return this.#silentRounds > 0;
  }

  /** Silence alone proves nothing: firewalls may have hidden the peer from the start. */
  get isLost(): boolean {
    return this.#silentRounds >= LOST_AFTER && (this.#path.isDown || this.#isProven);
  }

  get #isProven(): boolean {
    return this.#path.targets.some(({ address }) => address === this.#provenAddress);
  }

  /** Measures the path in the next round. */
  inspect(): void {
    this.#isInspected = true;
  }

  /** Requires new evidence before the next report of silence. */
  retract(): void {
    if (this.#losesPackets) return;
    this.#isConfirmed = false;
    this.#score = Math.min(this.#score, 1);
  }

  nextProbe(): PathProbe {
    const path = this.#path;
    const measures = (this.#score > 0 || this.#isInspected) && this.#silentRounds < AVOID_AFTER;
    const usual = this.#reading === "unmeasured" ? [this.#responder ?? []].flat() : [];
    return {
      path,
      echoCount: measures ? ECHOES_PER_INSPECTION : 1,
      // TCP uses the smaller of the two, so hosts may differ.
      fullBytes: Math.min(path.mtu, this.#peerMtu),
      targets: path.isDown || this.isSilent ? path.targets : usual,
    };
  }

  record({ address }: Path, sample: PathSample): void {
    const reading = readingOf(sample);
    const { echoes, responders } = sample;
    const answer = echoes.findLast((each) => each?.small === true || each?.full === true);
    this.#peerMtu = answer?.mtu ?? this.#peerMtu;
    this.#responder = responders.at(-1);
    this.#provenAddress = answer ? address : (this.#responder?.address ?? this.#provenAddress);
    this.#silentRounds = reading === "pathBlocked" ? this.#silentRounds + 1 : 0;
    if (!this.#path.isDown || this.#silentRounds >= AVOID_AFTER) this.#echoesWhileDown = 0;
    else if (answer) this.#echoesWhileDown++;
    if (this.#path.isDown) {
      this.#hasTaskAnswered ||= responders.some(isTask);
      this.#roundsWithoutTask = responders.some(isTask) ? 0 : this.#roundsWithoutTask + 1;
    }
    const isExpected = this.#path.hasTasks || this.#isProven || this.#isConfirmed;
    this.#judge(isExpected ? reading : "clean", echoes.length > 1);
    this.#reading = reading;
    this.#isInspected = false;
  }

  #judge(reading: Reading, isMeasured: boolean): void {
    const limit = this.#isProven ? REPORT_AFTER : REPORT_NEW_AFTER;
    if (reading === "clean" || reading === "unmeasured") {
      // One lucky round, or a stall of the peer, does not clear a path that loses packets.
      const mayRemain = this.#isAvoided && this.#fault !== "pathBlocked";
      this.#score = mayRemain ? this.#score - (reading === "clean" ? 2 : 1) : 0;
    } else if (reading === "someLoss") {
      this.#score = isMeasured ? this.#score - 1 : Math.max(1, this.#score);
    } else {
      this.#score++;
      if (!this.#isAvoided || reading === this.#reading) this.#fault = reading;
    }
    this.#score = Math.max(0, Math.min(limit, this.#score));
    this.#isAvoided = this.#score >= (this.#isAvoided ? 1 : AVOID_AFTER);
    this.#isConfirmed = this.#score >= (this.#isConfirmed ? 1 : limit);
  }
}

function isTask({ port }: ProbeTarget): boolean {
  return port === TASK_PORT;
}
