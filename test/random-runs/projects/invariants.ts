import type { Point } from "../../../src/model/generated/types.ts";
import type { CommandRecord } from "./laptop.ts";
import type { Write, Ledger } from "./ledger.ts";
import type { Undo } from "./losses.ts";
import type { Project, Scene } from "./scene.ts";
import { TRIAL_INVARIANTS } from "./trial-invariants.ts";

export interface Invariant {
  readonly name: string;
  /** An "unattended" one must come to hold without a further command, and a "settled" one after `up` of the main branch. */
  readonly when: "always" | "unattended" | "settled";
  readonly violations: (project: Project, scene: Scene) => readonly string[];
}

const INVARIANTS: readonly Invariant[] = [
  {
    name: "one writer",
    when: "always",
    violations: ({ ledgers }) =>
      ledgers
        .filter(({ writers }) => writers.length > 1)
        .map(
          ({ service, writers }) =>
            `${service} on ${writers.map(({ machine }) => machine.name).join(" and ")}`,
        ),
  },
  {
    name: "a confirmed write is missing only within a reported loss or an ordered undo",
    when: "always",
    violations: ({ ledgers }, { losses }) =>
      ledgers.flatMap((ledger) => {
        const failovers = losses.failoversOf(ledger);
        const undos = losses.undosOf(ledger);
        const isExplained = ({ host, wallMs }: Write): boolean =>
          undos.some(({ sinceMs, doneMs }) => sinceMs <= wallMs && wallMs <= doneMs) ||
          failovers.some(
            ({ hostname, lostSinceMs, atMs }) =>
              hostname === host && lostSinceMs <= wallMs && wallMs <= atMs,
          );
        return ledger.missing
          .filter((write) => !isExplained(write))
          .map((write) => `${ledger.service} lacks ${describe(write)}`);
      }),
  },
  {
    name: "an undone write stays undone",
    when: "always",
    violations: ({ ledgers }, { losses }) =>
      ledgers.flatMap((ledger) => {
        const undo = losses.undosOf(ledger).at(-1);
        if (!undo || ledger.writers.length === 0) return [];
        const kept = ledger.writesIn(undo.data);
        return [...ledger.present]
          .filter((write) => write.wallMs < undo.doneMs && !kept.has(write))
          .map((write) => `${ledger.service} has ${describe(write)}`);
      }),
  },
  {
    name: "a project's volumes are from one instant",
    when: "always",
    violations({ ledgers, apartMs }, { losses }) {
      if (ledgers.some(({ writers }) => writers.length === 0)) return [];
      const partial = ledgers.flatMap((ledger) => losses.undosOf(ledger)).filter(isPartial);
      const sinceMs = Math.max(apartMs, ...partial.map(({ doneMs }) => doneMs));
      const lost = new Set(ledgers.flatMap(({ missing }) => missing.map(({ text }) => text)));
      return ledgers.flatMap(({ service, present }) =>
        [...present]
          .filter(
            ({ text, wallMs }) => wallMs > sinceMs && lost.has(text) && text.startsWith("order"),
          )
          .map((write) => `only ${service} has ${describe(write)}`),
      );
    },
  },
  {
    name: "a point lasts its lifetime",
    when: "always",
    violations: ({ ledgers }, { protections, laptop }) =>
      ledgers
        .flatMap(({ sources }) => [...sources])
        .flatMap((volume) => {
          const { all, gone } = protections.pointsOf(volume);
          return gone
            .filter((point) => !isThinned(point, all) && !isGivenUp(point, volume, laptop.commands))
            .map(({ id }) => `no disk has point ${id} of ${volume}`);
        }),
  },
  {
    name: "protection ends only by an effect that was printed",
    when: "always",
    violations: ({ ledgers }, { protections }) =>
      protections.endings
        .filter(({ service }) => ledgers.some((ledger) => ledger.service === service))
        .filter(
          ({ service, output }) =>
            !new RegExp(`ends the standby of .*${service.split("_")[1]}`).test(output),
        )
        .map(({ service }) => `${service} has lost its standby`),
  },
  {
    name: "rewound data runs with the code of its time",
    when: "always",
    violations({ main, ledgers }, { losses, laptop, versions }) {
      const [db, web] = ledgers as [Ledger, Ledger];
      const undo = losses.undosOf(db).at(-1);
      const last = laptop.commands.findLast(
        ({ line, checkout }) => checkout.project === main.project && /^(up|rollback)/.test(line),
      );
      if (!undo || undo.command !== last) return [];
      const wanted = versions.at(web.service, undo.sinceMs) ?? "";
      return web.writers.flatMap(({ version }) =>
        wanted === "" || version === wanted ? [] : `${version} runs on the data of ${wanted}`,
      );
    },
  },
  {
    name: "a killed command leaves no service stopped",
    when: "unattended",
    violations: ({ ledgers }, { cluster }) =>
      ledgers.flatMap(({ service, writers }) => {
        const isRemoved = cluster.leader && !cluster.view((tx) => tx.services.byName(service));
        return writers.length > 0 || isRemoved ? [] : `${service} is down`;
      }),
  },
  {
    name: "the project runs",
    when: "settled",
    violations: ({ ledgers }) =>
      ledgers.flatMap(({ service, writers }) => (writers.length > 0 ? [] : `${service} is down`)),
  },
  {
    name: "the database has the migration of the running code",
    when: "settled",
    violations({ ledgers }) {
      const [db, web] = ledgers as [Ledger, Ledger];
      const texts = new Set([...db.present].map(({ text }) => text));
      return web.writers.flatMap(({ version }) =>
        texts.has(`migration ${version}`) ? [] : `${db.service} lacks that of ${version}`,
      );
    },
  },
  {
    name: "a project's volumes share a standby, unless up has said otherwise",
    when: "settled",
    violations({ main, ledgers }, scene) {
      const groups = new Set(
        ledgers.flatMap((ledger) => scene.standbyOf(ledger)?.volumes.join() ?? []),
      );
      const up = scene.laptop.commands.findLast(
        ({ checkout }) => checkout.project === main.project,
      );
      const isAnnounced = up?.output.includes("would not return to the same instant");
      return groups.size > 1 && !isAnnounced ? [[...groups].join(" is apart from ")] : [];
    },
  },
  {
    name: "the project is protected",
    when: "settled",
    violations: ({ ledgers }, scene) =>
      ledgers.flatMap((ledger) => {
        const { state = "missing", problem = "" } = scene.standbyOf(ledger) ?? {};
        return state === "current" ? [] : `the standby of ${ledger.service} is ${state} ${problem}`;
      }),
  },
  ...TRIAL_INVARIANTS,
];

export function firstViolation(scene: Scene, when: Invariant["when"]): string | undefined {
  for (const { name, violations } of INVARIANTS.filter((each) => each.when === when)) {
    const [first] = scene.projects.flatMap((project) => violations(project, scene));
    if (first !== undefined) return `Violated "${name}": ${first}`;
  }
  return undefined;
}

/** A run lasts under an hour, so retention only thins the points before the last five releases. */
function isThinned({ release, takenMs }: Point, all: readonly Point[]): boolean {
  return (
    release !== 0 && all.filter((each) => each.release !== 0 && each.takenMs > takenMs).length >= 5
  );
}

/** True if a command has said that it gives up the volume's points, and the next began after this point. */
function isGivenUp(
  { takenMs }: Point,
  volume: string,
  commands: readonly CommandRecord[],
): boolean {
  const index = commands.findLastIndex(
    ({ line, output }) =>
      line.startsWith(`volume move --join ${volume} `) ||
      output.includes(`Volume ${volume} is then deleted, with its history`),
  );
  return index >= 0 && takenMs <= (commands[index + 1]?.startMs ?? Infinity);
}

/** True if the user has named one volume, or was told that another stays. */
function isPartial({ command: { line, output } }: Undo): boolean {
  return line.startsWith("volume restore") || /left as it is: .*(_db|uploads)/.test(output);
}

function describe({ text, host, wallMs }: Write): string {
  return `${text}, confirmed on ${host} at ${new Date(wallMs).toISOString()}`;
}
