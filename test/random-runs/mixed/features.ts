import { AUTOSCALING, ONE_OFF_JOBS, REBALANCING, SCHEDULES } from "./automation.ts";
import { CANARIES, ROLLBACKS, SECRETS, SERVICE_BASICS, UPDATES } from "./deployments.ts";
import type { Feature } from "./feature.ts";
import { AT_MOST_ONE, DRAINS, RESTORE, VOLUMES, DATA_GROUPS } from "./placement.ts";
import { MISSING_DISKS } from "./missing-disks.ts";
import { REBOOTS, REBOOT_HOLDS } from "./reboots.ts";
import { FULL_DISKS } from "./full-disks.ts";
import { BACKUPS } from "./backups.ts";
import { ROUTES } from "./routes.ts";
import { QUORUM_LOSSES } from "./quorum-losses.ts";
import { ENCRYPTION } from "./encryption.ts";
import { STANDBY } from "./standby.ts";
import { ENTRY } from "./entry.ts";
import { COPIED_DISK, OLD_CLUSTER } from "./second-clusters.ts";
import { DISASTERS } from "./disasters.ts";
import { SICK_HOSTS } from "./sick-hosts.ts";
import { REWINDS } from "./rewinds.ts";

/** Every feature has a row here. They are set up and repaired in this order. */
export const FEATURES: readonly Feature[] = [
  SERVICE_BASICS,
  DISASTERS,
  MISSING_DISKS,
  RESTORE,
  DRAINS,
  VOLUMES,
  AT_MOST_ONE,
  SECRETS,
  CANARIES,
  ROLLBACKS,
  UPDATES,
  REBALANCING,
  AUTOSCALING,
  SCHEDULES,
  ROUTES,
  DATA_GROUPS,
  ONE_OFF_JOBS,
  REBOOTS,
  FULL_DISKS,
  BACKUPS,
  ENCRYPTION,
  REBOOT_HOLDS,
  QUORUM_LOSSES,
  STANDBY,
  ENTRY,
  COPIED_DISK,
  OLD_CLUSTER,
  SICK_HOSTS,
  REWINDS,
];
