import type { ServiceSpec } from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { directoriesOf } from "../../model/task/directories.ts";
import { isAnchor, mountsOf, usesOneCopy } from "../../model/task/named-volumes.ts";
import { isNamedVolume } from "../../model/task/mount-kind.ts";
import { invalid } from "./refuse.ts";
import { STACK_LABEL } from "../../model/labels/stack-labels.ts";
import { failsOverAlone } from "../../model/node/leases.ts";

/** Refuses a standby that could not bring the service back. A job inherits the label from its service. */
export function validateStandby(spec: ServiceSpec): void {
  const { labels } = spec.annotations;
  if (!LABELS.standby.isSet(labels) || spec.replicatedJob) return;
  const refuse = (reason: string): never => invalid(`Annotations: ${LABELS.standby.key} ${reason}`);
  if (!spec.replicated) refuse("needs a replicated mode: a global service has data on every node");
  if (LABELS.volumes.find(labels) === "any")
    refuse(`needs a home to copy from: remove ${LABELS.volumes.key}=any`);
  const [directory] = directoriesOf(spec.task);
  if (directory)
    refuse(
      `copies only named volumes, and the service mounts ${directory.path} of its host: set x-skein in the Compose file, so that "skein up" converts it`,
    );
  const written = mountsOf(spec.task).filter(
    (mount) => isNamedVolume(mount) && !mount.readonly && !isAnchor(mount.source),
  );
  // A project's service also needs the copy of a volume that it only reads.
  const readsShared = LABELS.sharedVolumes.read(labels) && mountsOf(spec.task).some(isNamedVolume);
  if (written.length === 0 && !readsShared)
    refuse("has nothing to copy: mount a writable named volume without a driver or options");
  const spread = written.find((mount) => !usesOneCopy(spec, mount));
  if (spread)
    refuse(
      `needs one copy of volume ${spread.source}, but each replica would have its own: use one replica, or set ${LABELS.sharedVolumes.key}=true`,
    );
}

/** Checks only a new label: it outlasts a route that moves to another service, and is then without effect. */
export function checkConfirm({ annotations: { labels } }: ServiceSpec, stored?: ServiceSpec): void {
  if (!LABELS.confirm.isSet(labels) || LABELS.confirm.isSet(stored?.annotations.labels)) return;
  const refuse = (reason: string): never => invalid(`Annotations: ${LABELS.confirm.key} ${reason}`);
  if (!LABELS.route.isSet(labels))
    refuse(`holds replies in the proxy: set it on the service that has ${LABELS.route.key}`);
  // A stack's services are created in any order.
  if (!(STACK_LABEL in labels) && !failsOverAlone(labels))
    refuse(
      `waits for a standby: set ${LABELS.standby.key}=auto too, or deploy the service in one project with its database`,
    );
}
