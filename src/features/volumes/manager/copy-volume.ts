import { optionalNode, summaryIn, usesOf } from "../../../manager/control-api/volumes.ts";
import {
  invalid,
  notFound,
  orPrecondition,
  precondition,
} from "../../../manager/validation/refuse.ts";
import { isInUse } from "../../../manager/volumes/core/copies.ts";
import { linkedPath } from "../../../manager/volumes/core/directories.ts";
import { sourceOf } from "../../../manager/volumes/core/move-plan.ts";
import { unreachableProblem } from "../../../manager/volumes/core/problems.ts";
import { changeHome } from "../../../manager/volumes/locks.ts";
import { volumeView } from "../../../manager/volumes/volume-records.ts";
import {
  makeRemoveVolumeCopiesRequest,
  makeVolumeProgress,
  type CopyVolumeRequest,
  type Node,
  type VolumeProgress,
} from "../../../model/generated/types.ts";
import { isValidDirectory } from "../../../model/labels/schema/volume-types.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { volumeNameProblem } from "../../../model/task/named-volumes.ts";
import { checkSpace } from "./choose-target.ts";
import { untilInventory, untilListed, untilStopped, type CommandCall } from "./command-call.ts";
import { removeCopies } from "./copies.ts";
import { isCopied, isVacant } from "./copy-target.ts";
import { moveReporter } from "./move-progress.ts";
import { measureFiles } from "./move.ts";
import { copyInOnePass } from "./transfers.ts";

interface Copy extends CopyVolumeRequest {
  readonly source: Node;
  readonly node: Node;
  readonly totalBytes: number;
}

/**
 * Copies a volume or directory to an empty one of another name. It needs no stored lock: the source's
 * node refuses while a container uses it, and the target appears only when it is complete and verified.
 */
export async function copyVolume(
  call: CommandCall,
  request: CopyVolumeRequest,
  onProgress: (progress: VolumeProgress) => void,
): Promise<void> {
  const { store, relay, signal } = call;
  const { name, target, path } = request;
  const node = checkRequest(call, request);
  const uses = store.view((tx) => usesOf(tx, name));
  const users = uses.filter(isInUse).map(({ service }) => service.spec.annotations.name);
  const end = (fields: Partial<VolumeProgress>): void =>
    onProgress(
      makeVolumeProgress({ services: [...new Set(users)], target: displayName(node), ...fields }),
    );
  if (!(await isVacant(call, node, request))) {
    if (!request.check)
      precondition(`${path || `volume ${target}`} is not empty: choose another target`);
    const isSame = request.compare && (await isCopied(call, request));
    end({ step: isSame ? "copied" : "occupied" });
    return;
  }
  const source = store.view((tx) => orPrecondition(sourceOf(volumeView(tx), name, uses)));
  const volumes = await measureFiles(call, { source, names: [name] });
  const [room] = await relay.call(node, { action: "space", path }, signal);
  checkSpace(node, room?.freeBytes ?? 0, volumes);
  const totalBytes = volumes[0]?.bytes ?? 0;
  if (request.check) {
    end({ step: "vacant", totalBytes });
    return;
  }
  if (users[0] !== undefined)
    precondition(`volume ${name} is in use by ${users[0]}: stop it first`);
  await untilStopped(call, source, [name]);
  const copy = { ...request, source, node, totalBytes };
  await clearTarget(call, copy);
  const fingerprint = await call.locks.whileLocked([name, target], signal, () =>
    transfer(call, copy, onProgress),
  );
  call.log.info("copied a volume", { volume: target, nodeId: node.id, bytes: totalBytes });
  end({ step: "copied", totalBytes, fingerprint });
}

/** Returns the target's node. */
function checkRequest(
  { store }: CommandCall,
  { name, target, path, nodeId }: CopyVolumeRequest,
): Node {
  const problem = volumeNameProblem(target);
  if (problem !== undefined) invalid(`target ${problem}`);
  if (target === name) invalid("target: name another volume than the source");
  if (path !== "" && !isValidDirectory({ name: target, path }))
    invalid("path: give the absolute path of a directory");
  return store.view((tx) => {
    const node = optionalNode(tx, nodeId) ?? invalid("node: give the name or ID of a node");
    const unreachable = unreachableProblem(volumeView(tx), node);
    return unreachable === undefined ? node : precondition(unreachable);
  });
}

/** A node publishes no volume over an existing one, not even an empty one. */
async function clearTarget(call: CommandCall, copy: Copy): Promise<void> {
  const { target: name, path, node } = copy;
  if (path !== "") {
    // The directory's label may be only moments old. A request alone must not choose the path.
    return untilInventory(call, node, (view) => {
      const home = view.homes.get(name);
      return (
        home?.nodeId === node.id && home.path === path && linkedPath(view, node.id, name) === path
      );
    });
  }
  if (call.store.view((tx) => summaryIn(tx, name).copies.length === 0)) return;
  // Measuring the source can take minutes.
  if (!(await isVacant(call, node, copy)))
    precondition(`volume ${name} is no longer empty: try again`);
  await removeCopies(call, makeRemoveVolumeCopiesRequest({ name }));
}

/** Returns the source's fingerprint. */
async function transfer(
  call: CommandCall,
  { name, target, path, labels, source, node, totalBytes }: Copy,
  onProgress: (progress: VolumeProgress) => void,
): Promise<string> {
  const holder = call.store.view((tx) =>
    orPrecondition(sourceOf(volumeView(tx), name, usesOf(tx, name))),
  );
  if (holder.id !== source.id) precondition(`volume ${name} has moved: try again`);
  const report = moveReporter(
    call,
    { names: [name], services: [], source },
    node,
    totalBytes,
    (progress) => onProgress({ ...progress, isLive: false }),
  );
  const order = { names: [target], path, labels, verify: true };
  let fingerprint = "";
  const written = await copyInOnePass(
    call,
    { source, target: node, name, order, report },
    (found) => (fingerprint = found),
  );
  await untilListed(call, node, [target], "usable", written);
  await call.update((tx) =>
    changeHome(tx, call, target, tx.nodes.get(node.id) ?? notFound("node", node.id)),
  );
  return fingerprint;
}
