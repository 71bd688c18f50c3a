import { readdir } from "node:fs/promises";
import { hostname } from "node:os";
import { join } from "node:path";
import { omitUndefined } from "../../../base/object/omit-undefined.ts";
import type { NodeDescription } from "../../../model/generated/types.ts";
import type { DeviceRequest } from "../../../model/labels/schema/container-types.ts";
import type { Labels } from "../../../model/labels/schema/label.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { LISTED_DIRECTORIES, supportLabels } from "../../../model/node/container-support.ts";
import { omitEmpty, omitZero } from "../docker/omit-empty.ts";
import { unlessExhausted } from "../exhaustion.ts";
import type { JsonView } from "../json-view.ts";

/** The engine does not know this option: Docker's CLI converts it to empty lists of paths. */
const UNMASKED = "systempaths=unconfined";

/** Returns the fields of `HostConfig` for a service's labels, after the spec's security options. */
export function optionsConfig(
  labels: Labels,
  ownSecurity: readonly string[],
): Readonly<Record<string, unknown>> {
  const devices = LABELS.devices.read(labels) ?? [];
  const cdiNames = devices.flatMap((device) => ("cdiName" in device ? device.cdiName : []));
  const security = LABELS.securityOpt.read(labels) ?? [];
  return omitUndefined({
    Devices: omitEmpty(
      devices
        .filter((device) => "source" in device)
        .map(({ source, target, permissions }) => ({
          PathOnHost: source,
          PathInContainer: target,
          CgroupPermissions: permissions,
        })),
    ),
    DeviceRequests: omitEmpty([
      ...(LABELS.gpus.read(labels) ?? []).map(requestConfig),
      ...(cdiNames.length > 0 ? [{ Driver: "cdi", DeviceIDs: cdiNames }] : []),
    ]),
    Privileged: omitZero(LABELS.privileged.read(labels)),
    ShmSize: omitZero(LABELS.shmSize.read(labels)),
    SecurityOpt: omitEmpty([...ownSecurity, ...security.filter((each) => each !== UNMASKED)]),
    ...(security.includes(UNMASKED) && { MaskedPaths: [], ReadonlyPaths: [] }),
    PidMode: LABELS.pid.read(labels),
    IpcMode: LABELS.ipc.read(labels),
    Runtime: LABELS.runtime.read(labels),
    UsernsMode: LABELS.userns.read(labels),
    CgroupParent: LABELS.cgroupParent.read(labels),
  });
}

function requestConfig({ driver, count, ids, capabilities, options }: DeviceRequest): object {
  const pairs = options.map((option): [string, string] => {
    const [key = "", ...value] = option.split("=");
    return [key, value.join("=")];
  });
  return omitUndefined({
    Driver: omitZero(driver),
    Count: omitZero(count),
    DeviceIDs: omitEmpty(ids),
    Capabilities: [capabilities],
    Options: omitZero(Object.fromEntries(pairs)),
  });
}

/** Adds engine labels that list the runtimes in the engine's `/info`, and the host's devices. */
export async function withSupportLabels(
  description: NodeDescription,
  info: JsonView,
): Promise<NodeDescription> {
  const runtimes = info
    .at("Runtimes")
    .entries()
    .map(([name]) => name);
  // If this daemon or the engine runs in a container or a virtual machine, their devices differ.
  const isSameHost = info.at("Name").text() === hostname();
  const lists = (isSameHost ? ["", ...LISTED_DIRECTORIES] : []).map(async (directory) => {
    const names = await readdir(join("/dev", directory)).catch(unlessExhausted<string[]>([]));
    return names.map((name) => join(directory, name));
  });
  const labels = supportLabels(runtimes, (await Promise.all(lists)).flat());
  const { engine } = description;
  return {
    ...description,
    engine: engine && { ...engine, labels: { ...labels, ...engine.labels } },
  };
}
