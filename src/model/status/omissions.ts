// Data that a service writes, and that the copies of its volume lack.

export const SQLITE_HEADER = "SQLite format 3\0";

export const OMISSIONS = [
  {
    kind: "sqlite",
    listedIn: "sqliteNames",
    title: "is an SQLite database that is mounted as a single file",
    detail:
      "Its -wal or -journal file stays in the container, so a crash, a failover or a restore can lose confirmed rows.",
    advice:
      'Save it with ".backup" in the running container, fetch that with "skein compose cp" into a new directory, and mount the directory.',
    loss: "It also loses the rows in SQLite's log",
  },
  {
    kind: "subvolumes",
    listedIn: "nestedNames",
    title: "contains Btrfs subvolumes",
    detail: "Their files are in no standby and no point.",
    advice: "Make the program use plain directories.",
    loss: "No standby has its subvolumes",
  },
] as const;

export type Omission = (typeof OMISSIONS)[number];

export function subvolumeRefusal(name: string): string {
  return `volume ${name} contains Btrfs subvolumes, which this move would omit: replace them with directories, or first turn off its standby and history`;
}
