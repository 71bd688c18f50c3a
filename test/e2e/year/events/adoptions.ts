// A second project moves between Docker Compose and Skein beside the shop, whose visitors must not notice.

import { ADOPT, withNotes, type Notes } from "../notes.ts";
import type { YearEvent } from "../step.ts";

const ALLOWANCE = { alerts: ["deployment"] };

export const ADOPTION_EVENTS: Readonly<Record<string, YearEvent>> = {
  "killed-adoption": { allowance: ALLOWANCE, run: (step) => withNotes(step, killAdoption) },
  "killed-hand-back": { allowance: ALLOWANCE, run: (step) => withNotes(step, killHandBack) },
};

async function killAdoption(notes: Notes): Promise<void> {
  await notes.kill(ADOPT, "Stopping container");
  const [program, other] = await notes.runners();
  if (program === undefined || other !== undefined)
    throw new Error(
      `${program === undefined ? "neither Compose nor Skein runs" : "both run"} the project`,
    );
  await notes.write(program);
  if (program === "docker") await notes.sh(ADOPT);
  await notes.write("skein");
}

async function killHandBack(notes: Notes): Promise<void> {
  const { handBack } = notes;
  await notes.sh(ADOPT);
  await notes.write("skein");
  await notes.kill(handBack, "Stopping service");
  if ((await notes.runners()).length > 0) await notes.sh(handBack);
  // Compose refuses to start while the host has the project's overlay.
  await notes.sh(`docker compose up -d || { ${handBack}; docker compose up -d; }`);
  await notes.write("docker");
}
