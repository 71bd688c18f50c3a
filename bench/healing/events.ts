import { OwnDisk } from "../../test/e2e/sick/own-disk.ts";
import type { Layout } from "./project.ts";
import type { Site } from "./site.ts";

export interface Phase {
  /** A phase without a title gets no row. */
  readonly title?: string;
  readonly act: (site: Site) => Promise<void>;
  /** The phase also lasts until `act` has finished. */
  readonly seconds: number;
  /** Ends it early, once both sites work completely. */
  readonly endsWhenServed?: boolean;
}

export interface HealingEvent {
  readonly name: string;
  readonly hosts: number;
  readonly managers: number;
  readonly hasOwnDisks?: boolean;
  /** h1 is the leader. */
  readonly layout: Layout;
  readonly phases: readonly Phase[];
}

const THREE = { hosts: 3, managers: 3 };
const TWO = { hosts: 2, managers: 1 };

const off =
  (...names: readonly string[]) =>
  (site: Site) =>
    site.powerOff(names);
const on = (name: string) => (site: Site) => site.powerOn(name);

/** A fault of h2, which has the cache and the single web server. */
function sickHost(name: string, title: string, act: Phase["act"]): HealingEvent {
  return {
    name,
    ...THREE,
    hasOwnDisks: true,
    layout: { single: ["h2"], pair: ["h1", "h3"], cache: ["h2"], db: ["h3"] },
    phases: [{ title, act, seconds: 75, endsWhenServed: true }],
  };
}

export const EVENTS: readonly HealingEvent[] = [
  {
    name: "follower",
    ...THREE,
    layout: { single: ["h2"], pair: ["h1", "h2"], cache: ["h2"], db: ["h3"] },
    phases: [
      {
        title: "one of three is off: a follower",
        act: off("h2"),
        seconds: 45,
        endsWhenServed: true,
      },
    ],
  },
  {
    name: "leader",
    ...THREE,
    layout: { single: ["h1"], pair: ["h1", "h2"], cache: ["h1"], db: ["h3"] },
    phases: [
      {
        title: "one of three is off: the leader",
        act: off("h1"),
        seconds: 80,
        endsWhenServed: true,
      },
    ],
  },
  {
    name: "all-off",
    ...THREE,
    layout: { single: ["h1"], pair: ["h1", "h2"], cache: ["h2"], db: ["h3"] },
    phases: [
      { title: "the database's host is off", act: off("h3"), seconds: 20 },
      { act: off("h1", "h2"), seconds: 3 },
      { act: on("h1"), seconds: 30 },
      { title: "then all are off, and the second returns", act: on("h2"), seconds: 30 },
      {
        title: "then the database's host returns",
        act: on("h3"),
        seconds: 45,
        endsWhenServed: true,
      },
    ],
  },
  {
    name: "two-off",
    ...THREE,
    layout: { single: ["h2"], pair: ["h1", "h3"], cache: ["h3"], db: ["h3"] },
    phases: [
      { title: "two of three are off", act: off("h1", "h2"), seconds: 15 },
      {
        title: "then the survivor's daemon restarts",
        act: (site) => site.restartDaemon("h3"),
        seconds: 15,
      },
      { title: "then the survivor reboots", act: (site) => site.reboot("h3"), seconds: 15 },
      { title: "then a second host returns", act: on("h2"), seconds: 50, endsWhenServed: true },
    ],
  },
  {
    name: "manager",
    ...TWO,
    layout: { single: ["h2"], pair: ["h1", "h2"], cache: ["h2"], db: ["h2"] },
    phases: [
      { title: "two hosts: the manager is off", act: off("h1"), seconds: 15 },
      { title: "then the database crashes", act: (site) => site.crash(["db"], "h2"), seconds: 15 },
      { title: "then the manager returns", act: on("h1"), seconds: 40, endsWhenServed: true },
    ],
  },
  {
    name: "in-turn",
    ...TWO,
    layout: { single: ["h1"], pair: ["h1", "h2"], cache: ["h1"], db: ["h2"] },
    phases: [
      { title: "two hosts: the worker is off", act: off("h2"), seconds: 25 },
      { title: "then it returns", act: on("h2"), seconds: 30 },
      { title: "then the manager is off", act: off("h1"), seconds: 15 },
    ],
  },
  sickHost("disk", "a disk turns read-only, and its tasks crash", (site) =>
    site.crash(["single", "cache"], "h2", (host) => new OwnDisk(host).turnReadOnly()),
  ),
  sickHost("engine", "an engine hangs, and its tasks crash", (site) =>
    site.crash(["single", "cache"], "h2", (host) => host.pauseEngine()),
  ),
  sickHost("network", "a firewall closes UDP 4789 for one host", (site) =>
    site.cluster.rig.network.lose([
      { from: ["h2"], to: ["h1", "h3"], match: "udp dport 4789" },
      { from: ["h1", "h3"], to: ["h2"], match: "udp dport 4789" },
    ]),
  ),
];
