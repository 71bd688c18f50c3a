/**
 * The long tests that must pass on a release's commit, each with the failure that it guards against.
 * Every release waits for them, so tests that need qemu or search many seeds stay in the nightly run.
 */
const REASONS = {
  // Data
  "standby/faults": "a full disk, a cut stream or a power cut during a conversion loses data",
  "standby/operations": "a move, a drain, a manual failover or a restore loses writes",
  "standby/copies": "a damaged or outdated pool overwrites the good copy",
  "standby/directories": "a failover omits a kind of mount",
  "standby/points": "points fill the disk, or are deleted while they are read",
  "standby/undo-crashes": "a crash during a rewind leaves a mix of old and new files",
  "standby/undo-guide": "the manual's steps do not bring back a row of Postgres",
  "backups/restored-files": "restored files differ from the saved ones",
  "backups/retention": "pruning deletes the last backup of a removed volume",
  "backups/one-writer": "two clusters write to the same backups",
  "release/released-backups": "an earlier release's backups cannot be restored",
  "release/upgrade-paths": "an upgrade separates a service from its data",
  "year/upgrade": "an upgrade under visitors loses a write or a point, or replaces the database",
  "hosts/recover": "the recovery from a lost quorum loses the database, or leaves two writers",
  "apps/apps": "a real application loses a write in a release, an undo or a power cut",
  "projects/shared-server":
    "an adoption behind Traefik loses data, or takes a neighbour's site down",
  // Isolation
  "standby/data-from": "a project's copy sends mail, or writes to the original's files",
  "firewall/firewalls": "a cluster needs or opens more than the documented ports",
  // Availability
  "year/year": "a release, an undo or a failing host costs the visitors more than it may",
  "year/busy": "a protection turns against a site with much traffic, data and neighbours",
  "entry/readme": "the README's Compose file and commands do not work as they stand",
  "reboot/reboot": "a host's reboot fails requests, or kills Postgres",
  "release/npm-package": "the package does not install or run on a fresh host",
};

export const RELEASE_SET = Object.keys(REASONS).map((name) => `test/e2e/${name}.long.test.ts`);
