import type {
  HostSwitch,
  PlanJson,
  SwitchRequest,
} from "../../features/takeover/api/switch-routes.ts";
import { must } from "../../base/assert.ts";
import { OperationalError, errorCodeOf, messageOf } from "../../base/errors.ts";
import { NodeRole } from "../../model/generated/types.ts";
import { SerialQueue } from "../../system/async/serial-queue.ts";
import { formatUnlockKey, parseUnlockKey } from "../../system/unlock-key.ts";
import { DockerHttp } from "../../worker/engine/docker/docker-http.ts";
import { realPrograms } from "../../worker/network/kernel/programs.ts";
import { resolveDataPath } from "../addresses/data-path.ts";
import type { Daemon } from "../daemon.ts";
import type { DaemonDeps } from "../membership/start-member.ts";
import { ACTIONS, unlockKeyOf, type ActionDeps } from "./actions.ts";
import { EngineSwarm } from "./engine-swarm.ts";
import { gatherHostFacts, hasEncryptedOverlay, type HostProbe } from "./gather-facts.ts";
import { isSealed, unsealed, type Identity } from "./identity.ts";
import { Pilot } from "./pilot.ts";
import type { HostFacts } from "../../features/takeover/core/facts.ts";
import { hasRefusal } from "../../features/takeover/core/findings.ts";
import { earlyChecks } from "../../features/takeover/core/local-checks.ts";
import { nextStep } from "../../features/takeover/core/next-step.ts";
import type { Observed } from "../../features/takeover/core/observed.ts";
import { earlyPlanLines, planLines } from "../../features/takeover/core/plan-lines.ts";
import { isAllowed, withHostFacts, type Direction } from "../../features/takeover/core/plan.ts";
import { stepText, waitAdvice } from "../../features/takeover/core/step-text.ts";
import { RecordFile } from "./record.ts";
import { SwarmLink } from "./swarm-link.ts";
import type { StepJson } from "../../features/takeover/json/switch-json.ts";

const MAX_WAITING = 8;

type Contact = Pick<ActionDeps, "link" | "identity" | "facts">;

/** One observation of the host. `contact` is absent outside a swarm, and while a key is sealed. */
interface Look extends Disposable {
  readonly observed: Observed;
  readonly contact?: Contact;
  /** Why no leader answered. */
  readonly problem?: string;
}

/** Switches this host between Docker and Skein, one step for each request. */
export class Switch implements HostSwitch {
  readonly pilot: Pilot;
  readonly #deps: DaemonDeps;
  readonly #daemon: Daemon;
  readonly #engine: DockerHttp;
  readonly #engineSwarm: EngineSwarm;
  readonly #recordFile: RecordFile;
  readonly #queue = new SerialQueue(MAX_WAITING);
  /** A client that disconnects does not abort its step. */
  readonly #lifetime = new AbortController();
  #unlockKey: Uint8Array | undefined;
  /** The Raft members of the latest view, the leader first. */
  #managers: readonly string[] = [];

  constructor(deps: DaemonDeps, daemon: Daemon) {
    this.#deps = deps;
    this.#daemon = daemon;
    this.pilot = new Pilot(deps);
    this.#engine = new DockerHttp({ socketPath: deps.options.dockerSocket, clock: deps.clock });
    this.#engineSwarm = new EngineSwarm(this.#engine);
    this.#recordFile = new RecordFile(deps.options.stateDirectory);
  }

  plan(request: SwitchRequest): Promise<PlanJson> {
    return this.#queue.run(() => this.#plan(request));
  }

  step(request: SwitchRequest): Promise<StepJson> {
    return this.#queue.run(() => this.#step(request));
  }

  async stop(): Promise<void> {
    this.#lifetime.abort(new OperationalError("unavailable", "The daemon is stopping"));
    await this.#queue.idle();
    await this.pilot.stop();
    this.#engine.close();
  }

  async #plan(request: SwitchRequest): Promise<PlanJson> {
    using look = await this.#look(request);
    const { observed, contact } = look;
    const step = nextStep(request.goal, observed);
    // Only a Skein manager gives a worker its plan.
    const isEarly =
      contact?.facts.role === NodeRole.WORKER &&
      observed.agent === "docker" &&
      observed.record === "none" &&
      observed.swarm?.members.some(({ kind }) => kind === "skein") !== true;
    if (isEarly && request.isPreview && request.goal === "skein" && request.hosts === "own") {
      const isEncrypted = await hasEncryptedOverlay(this.#engine, this.#lifetime.signal);
      const findings = earlyChecks(await this.#hostFacts({}), isEncrypted);
      return { Lines: earlyPlanLines(findings), IsAllowed: !hasRefusal(findings), Hosts: [] };
    }
    const isForAll = request.hosts === "all" && observed.swarm?.isManager === true;
    if (step.kind === "refuse" && !isForAll)
      throw new OperationalError("failedPrecondition", stepText(step));
    if (!contact || (!observed.swarm && observed.record !== "none")) {
      const Lines = ["An earlier run stopped on this host. This one continues."];
      return { Lines, IsAllowed: true, Hosts: [] };
    }
    const { nodeId } = contact.facts;
    const direction = directionOf(request);
    const partial = await contact.link.plan({ direction, nodeId, hosts: request.hosts });
    const needsPort = !observed.pilot && observed.swarm?.isManager === true;
    const pilotPort = needsPort ? request.pilotPort : undefined;
    const facts = await this.#hostFacts({ pilotPort, wireGuardPort: partial.wireGuardPort });
    const plan = withHostFacts(partial, nodeId, facts);
    const Hosts = plan.hosts.map((host) => ({
      NodeID: host.nodeId,
      Hostname: host.hostname,
      Address: host.address,
      Role: host.role,
      IsLocal: host.nodeId === nodeId,
      IsUnfinished: host.isUnfinished,
    }));
    return { Lines: planLines(plan), IsAllowed: isAllowed(plan), Hosts };
  }

  #hostFacts(ports: Pick<HostProbe, "pilotPort" | "wireGuardPort">): Promise<HostFacts> {
    const { stateDirectory } = this.#deps.options;
    const probe = { engine: this.#engine, run: realPrograms(this.#deps.clock), stateDirectory };
    return gatherHostFacts({ ...probe, ...ports }, this.#lifetime.signal);
  }

  async #step(request: SwitchRequest): Promise<StepJson> {
    using look = await this.#look(request);
    const { observed, contact, problem } = look;
    const step = nextStep(request.goal, observed);
    const answer = { Text: stepText(step), EngineSocket: this.#deps.options.dockerSocket };
    if (step.kind === "refuse") return { ...answer, Kind: "refuse", Name: step.refusal };
    if (step.kind === "done")
      return { ...answer, Kind: "done", Name: "", EngineCount: observed.swarm?.engineCount ?? 0 };
    if (step.kind === "wait") {
      const Advice = [waitAdvice(step.awaited), problem ?? []].flat().join(". ");
      return { ...answer, Kind: "wait", Name: step.awaited, Advice };
    }
    const acted = { ...answer, Kind: "act", Name: step.action } as const;
    if (step.action === "unlock") return acted;
    const reached = must(contact, "a leader has answered");
    if (step.action === "moveSocket") {
      // The move restarts skeind, which then needs the key.
      const key = await unlockKeyOf(reached);
      return { ...acted, ...(key && { UnlockKey: formatUnlockKey(key) }) };
    }
    // The record is sealed with it, and a Skein manager has no other copy after it has left.
    if (step.action === "leaveSkein") this.#unlockKey = await unlockKeyOf(reached);
    const notes = await ACTIONS[step.action]({
      ...{ ...reached, observed, daemon: this.#daemon, pilot: this.pilot, engine: this.#engine },
      engineSwarm: this.#engineSwarm,
      recordFile: this.#recordFile,
      swarm: must(observed.swarm, "a leader has answered"),
      direction: directionOf(request),
      pilotPort: request.pilotPort,
      signal: this.#lifetime.signal,
    });
    this.#deps.log.info("switch step done", { step: step.action });
    return { ...acted, Notes: notes ?? [] };
  }

  async #look({ unlockKey, isSocketPending }: SwitchRequest): Promise<Look> {
    const { signal } = this.#lifetime;
    if (unlockKey !== "") await this.#unlock(unlockKey);
    const record = await this.#recordFile.read();
    const [own, engine] = [this.#ownIdentity(), await this.#engineSwarm.identity(signal)];
    const { localState, error } = this.#daemon.status();
    if (!own && localState === "error") throw new OperationalError("unavailable", error);
    const stored = own ?? engine ?? record?.identity;
    const identity = stored && (await this.#open(stored, { isEngines: stored === engine }));
    const observed: Observed = {
      agent: own ? "skein" : engine ? "docker" : "none",
      record: record ? (record.isReconnected ? "reconnected" : "saved") : "none",
      pilot: await this.pilot.observe(),
      isLocked: localState === "locked" || this.pilot.isLocked || (!!stored && !identity),
      isSocketPending,
      swarm: undefined,
    };
    if (!identity || observed.isLocked) return { observed, [Symbol.dispose]: () => undefined };
    const contact = await this.#contact(identity);
    const look = { observed, contact, [Symbol.dispose]: () => contact.link[Symbol.dispose]() };
    try {
      const swarm = await contact.link.view();
      const members = swarm.members.toSorted((a, b) => Number(b.isLeader) - Number(a.isLeader));
      this.#managers = members.map(({ address }) => address);
      return { ...look, observed: { ...observed, swarm } };
    } catch (cause) {
      if (errorCodeOf(cause) === "internal" && !(cause instanceof OperationalError)) throw cause;
      return { ...look, problem: messageOf(cause) };
    }
  }

  async #contact(identity: Identity): Promise<Contact> {
    const { clock, certificates } = this.#deps;
    const { credentials, advertiseAddress } = identity;
    const facts = await certificates.inspect(credentials.certificate, credentials.root);
    const own = facts.role === NodeRole.MANAGER ? advertiseAddress : [];
    const managers = [this.#managers, this.pilot.address ?? [], identity.managers, own].flat();
    const { signal } = this.#lifetime;
    return {
      identity,
      facts,
      link: new SwarmLink({ clock, credentials, facts, managers, signal }),
    };
  }

  #ownIdentity(): Identity | undefined {
    const { member } = this.#daemon;
    if (!member) return undefined;
    const { listenAddress, advertiseAddress, managers } = member.state;
    return {
      ...{ credentials: member.credentials, listenAddress, advertiseAddress },
      dataPath: member.state.dataPath ?? resolveDataPath(undefined, advertiseAddress),
      managers: [...member.knownManagers, ...managers],
    };
  }

  /** Asks the engine for the unlock key, unless a locked pilot keeps it from having a leader. */
  async #open(identity: Identity, { isEngines = false }): Promise<Identity | undefined> {
    const opened = unsealed(identity, this.#unlockKey);
    if (opened || !isEngines || !isSealed(identity) || this.pilot.isLocked) return opened;
    this.#unlockKey = await this.#engineSwarm
      .unlockKey(this.#lifetime.signal)
      .catch(() => undefined);
    return unsealed(identity, this.#unlockKey);
  }

  async #unlock(text: string): Promise<void> {
    this.#unlockKey = parseUnlockKey(text);
    await this.pilot.resume(this.#unlockKey);
    if (this.#daemon.status().localState === "locked")
      await this.#daemon.unlock(text, this.#lifetime.signal);
  }
}

function directionOf({ goal }: SwitchRequest): Direction {
  return goal === "trial" || goal === "skein" ? "takeover" : "handback";
}
