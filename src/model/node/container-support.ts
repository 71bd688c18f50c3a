// The devices and runtimes that a node announces, and the tasks that it therefore cannot run.

import type { Node } from "../generated/types.ts";
import type { Labels } from "../labels/schema/label.ts";
import { LABELS, usesContainerOptions } from "../labels/table.ts";

/** The engine version of a node that runs tasks as plain processes. */
export const PROCESS_ENGINE_VERSION = "process";

/** Directories below /dev whose entries are listed too, because they tell two devices apart. */
export const LISTED_DIRECTORIES = ["dri", "serial/by-id"];

/** Entries that every host has, or that come and go: each change would reopen the node's session. */
const UNLISTED = /^(?:\..*|(?:tty|vcs[au]?|loop|ram|nbd|dm-|tap|zd|rbd)\d*|[pt]ty[a-z][\da-f])$/;

/** The entries that the GPU drivers of NVIDIA, AMD and WSL create. */
const GPU_DEVICES = ["nvidiactl", "kfd", "dxg"];
/** The runtime of a GPU toolkit counts too, because it loads the driver on first use. */
const GPU_RUNTIMES = ["nvidia", "amd"];

/** The managers keep the list of every node. */
const MAX_LIST_LENGTH = 4096;

/** Returns the engine labels for runtimes, and for paths relative to /dev. */
export function supportLabels(runtimes: readonly string[], devices: readonly string[]): Labels {
  const lists = [
    [LABELS.nodeRuntimes.key, runtimes],
    [LABELS.nodeDevices.key, devices.filter((name) => !UNLISTED.test(name))],
  ] as const;
  return Object.fromEntries(
    lists
      .map(([key, names]) => [key, names.toSorted().join(",")] as const)
      .filter(([, text]) => text !== "" && text.length <= MAX_LIST_LENGTH),
  );
}

/**
 * Returns a function that names the first thing that a node is missing for the container options
 * among a service's labels, or undefined if there are none. A node without a list may have anything.
 */
export function missingForOptions(
  labels: Labels,
): ((node: Node) => string | undefined) | undefined {
  if (!usesContainerOptions(labels) && !LABELS.confined.isSet(labels)) return undefined;
  const runtime = LABELS.runtime.read(labels);
  const paths = (LABELS.devices.read(labels) ?? []).flatMap((device) =>
    "source" in device ? device.source : [],
  );
  const needsGpu = (LABELS.gpus.read(labels) ?? []).some(
    ({ driver, capabilities }) =>
      GPU_RUNTIMES.includes(driver) || (driver === "" && capabilities.includes("gpu")),
  );
  return ({ description }) => {
    const engine = description?.engine;
    if (engine?.engineVersion === PROCESS_ENGINE_VERSION) return "skeind --engine docker";
    const has = (list: string | undefined, name: string): boolean =>
      list === undefined || `,${list},`.includes(`,${name},`);
    const hasRuntime = (name: string): boolean =>
      has(LABELS.nodeRuntimes.read(engine?.labels), name);
    const hasDevice = (name: string): boolean => has(LABELS.nodeDevices.read(engine?.labels), name);
    // The engine finds a containerd shim such as io.containerd.kata.v2 without listing it.
    if (runtime !== undefined && !runtime.includes(".") && !hasRuntime(runtime)) {
      return `runtime ${runtime}`;
    }
    const path = paths.find((each) => !listedNames(each).every(hasDevice));
    if (path !== undefined) return `device ${path}`;
    const hasGpu = (): boolean => GPU_DEVICES.some(hasDevice) || GPU_RUNTIMES.some(hasRuntime);
    return needsGpu && !hasGpu() ? "a GPU" : undefined;
  };
}

/** Returns the names that a node with this device lists. */
function listedNames(path: string): readonly string[] {
  const [root, ...parts] = path.split("/").filter((part) => part !== "" && part !== ".");
  const [first] = parts;
  if (root !== "dev" || first === undefined || parts.includes("..") || UNLISTED.test(first))
    return [];
  return LISTED_DIRECTORIES.includes(parts.slice(0, -1).join("/")) ? [parts.join("/")] : [first];
}
