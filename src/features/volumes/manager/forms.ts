// The steps of a cutover that take data over from Docker Compose, or return it. Each copies while the
// data is in use, and copies the changes in its turn. Each can be repeated.

import { optionalNode, summaryIn } from "../../../manager/control-api/volumes.ts";
import { invalid, precondition } from "../../../manager/validation/refuse.ts";
import { unreachableProblem } from "../../../manager/volumes/core/problems.ts";
import { poolOn } from "../../../manager/volumes/core/standby.ts";
import { changeHome } from "../../../manager/volumes/locks.ts";
import { volumeView } from "../../../manager/volumes/volume-records.ts";
import {
  makeConversion,
  type Conversion,
  type ConvertRequest,
} from "../../../model/generated/types.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { isAnonymousVolume, volumeNameProblem } from "../../../model/task/named-volumes.ts";
import { untilListed, type CommandCall } from "./command-call.ts";
import { conversionPoolOf, cutoverWith, untilTurn } from "./convert-turn.ts";
import { changePool, copyAroundStop, holderOf, type FormStep } from "./form-copies.ts";
import { imagesOf } from "./move.ts";
import { makePlain } from "./plain-form.ts";

const VACANT_MS = 60_000;
const POLL_MS = 100;

const FORMS = new Map([
  ["pooled", enterPool],
  ["named", giveName],
  ["plain", makePlain],
  ["cleared", clearContainers],
  ["containers", leaveContainers],
  ["vacant", untilVacant],
]);

export async function changeForm(
  call: CommandCall,
  request: ConvertRequest,
  onProgress: (progress: Conversion) => void,
): Promise<void> {
  const { store } = call;
  const { name, nodeId, form } = request;
  const work = FORMS.get(form) ?? invalid(`Form: use one of ${[...FORMS.keys()].join(", ")}`);
  const { node, cutover } = store.view((tx) => {
    const found = optionalNode(tx, nodeId) ?? invalid("node: give the name or ID of a node");
    const unreachable = unreachableProblem(volumeView(tx), found);
    if (unreachable !== undefined) precondition(unreachable);
    if (!hasFeature(found, FEATURES.cutovers))
      precondition(
        `${displayName(found)} needs ${FEATURES.cutovers.requirement}: run "skein upgrade"`,
      );
    const own = cutoverWith(tx, name) ?? invalid("Form: use it only in a step of a cutover");
    return { node: found, cutover: own };
  });
  const untilDue = async (signal: AbortSignal): Promise<void> => {
    onProgress(makeConversion({ step: "prepared" }));
    await untilTurn(store, cutover, name, signal);
  };
  await work(call, { ...request, node, cutover, untilDue, onProgress });
  onProgress(makeConversion({ step: "done" }));
}

/** Moves a volume that no service mounts yet into its project's pool. */
async function enterPool(call: CommandCall, step: FormStep): Promise<void> {
  const { store, locks, signal } = call;
  const { name, node, cutover } = step;
  await untilListed(call, node, [name], "usable");
  await locks.whileLocked([name], signal, async () => {
    if (holderOf(call, name).id !== node.id)
      precondition(`volume ${name} has its home on another node: see "skein volume ls"`);
    if (store.view((tx) => poolOn(volumeView(tx), node.id, name)) === "") {
      const id = store.view((tx) => conversionPoolOf(volumeView(tx), cutover, step));
      await changePool(call, step, id, step.untilDue);
    }
    await call.update((tx) => changeHome(tx, call, name, node));
  });
}

/** Copies a container's anonymous volume. The original stays. */
async function giveName(call: CommandCall, step: FormStep): Promise<void> {
  const { name, target, labels, node } = step;
  const problem = volumeNameProblem(target);
  if (problem !== undefined) invalid(`Target ${problem}`);
  if (!isAnonymousVolume(name)) invalid("Name: give an anonymous volume");
  await call.locks.whileLocked([target], call.signal, async () => {
    // The command has checked that there was none, so an earlier leader has made it.
    if (call.store.view((tx) => summaryIn(tx, target).copies.length === 0)) {
      const order = { names: [target], labels };
      await copyAroundStop(call, step, { source: node, order }, step.untilDue);
    }
    await call.update((tx) => changeHome(tx, call, target, node));
  });
}

/** Compose's stopped containers would keep volumes in their pools, and start on a network or data that is gone. */
async function clearContainers(
  { relay, signal }: CommandCall,
  { node, cutover, untilDue }: FormStep,
): Promise<void> {
  await relay.call(node, { action: "leave-containers", names: [cutover.name] }, signal);
  await untilDue(signal);
}

/** Lets Compose find the services' images and anonymous volumes. */
async function leaveContainers(
  { store, relay, signal }: CommandCall,
  { node, cutover, containers, untilDue }: FormStep,
): Promise<void> {
  for (const container of containers.filter(({ imageName }) => imageName !== "")) {
    const service = store.view((tx) => tx.services.byName(container.service));
    const image = service?.spec.task.container?.image;
    if (!service || image === undefined) continue;
    await relay.call(node, { action: "pull", images: imagesOf({ services: [service] }) }, signal);
    await relay.call(node, { action: "tag-images", containers: [{ ...container, image }] }, signal);
  }
  await untilDue(signal);
  const stopped = containers.filter(({ name }) => name !== "");
  await relay.call(
    node,
    { action: "leave-containers", names: [cutover.name], containers: stopped },
    signal,
  );
}

/** Waits until the node's engine has lost the project's overlays, which Compose would take for its own networks. */
async function untilVacant({ relay, clock, signal }: CommandCall, step: FormStep): Promise<void> {
  const order = { action: "list-networks", names: step.networks } as const;
  const endMs = clock.monotonicMs() + VACANT_MS;
  for (;;) {
    const [left] = await relay.call(step.node, order, signal);
    if (!left?.facts) break;
    if (clock.monotonicMs() > endMs)
      precondition(
        `${displayName(step.node)} still has network ${left.facts.name}: remove the containers that use it`,
      );
    await clock.sleep(POLL_MS, signal);
  }
  await step.untilDue(signal);
}
