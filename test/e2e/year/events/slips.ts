// An operator nearly deletes the data of a second project. The shop's visitors must not notice.

import type { Step, YearEvent } from "../step.ts";

const FOLDER = "/srv/wiki";
const READ = "skein compose exec -T db cat /data/page";

export const SLIP_EVENTS: Readonly<Record<string, YearEvent>> = {
  "down-v": { allowance: {}, run: (step) => withWiki(step, { standby: "auto" }, removeAndImport) },
  prune: { allowance: {}, run: (step) => withWiki(step, {}, prune) },
};

async function sh({ laptop, roles }: Step, script: string): Promise<string> {
  laptop.note(`${roles.third.name}$ ${script}`);
  const output = await roles.third.system.sh(`cd ${FOLDER}; exec 2>&1; ${script}`);
  laptop.note(output);
  return output;
}

async function withWiki(
  step: Step,
  settings: object,
  slip: (step: Step) => Promise<void>,
): Promise<void> {
  const db = {
    image: step.shop.baseImage,
    command: ["sleep", "9999"],
    init: true,
    volumes: ["data:/data"],
  };
  const file = { services: { db }, volumes: { data: {} }, "x-skein": settings };
  await step.roles.third.system.write(`${FOLDER}/compose.yaml`, JSON.stringify(file));
  try {
    await sh(step, "skein up; skein compose exec -T db sh -c 'echo kept >/data/page'");
    await slip(step);
    if ((await sh(step, `${READ} || true`)).trim() !== "kept") throw new Error("the page is gone");
  } finally {
    await sh(
      step,
      "skein down -v --yes; skein volume ls -q | grep ^wiki_ | xargs -r skein volume rm --yes",
    );
  }
}

async function removeAndImport(step: Step): Promise<void> {
  const [advice] = /skein volume export .*/.exec(await sh(step, "skein down -v --yes")) ?? [];
  if (advice === undefined) throw new Error("down -v printed no way back");
  await sh(step, `${advice}; skein up`);
}

/** Only a newer engine knows `--all`, without which it keeps named volumes. */
async function prune(step: Step): Promise<void> {
  await sh(step, "skein stop");
  for (const { system } of step.survivors)
    await system.sh("docker container prune -f; docker volume prune -af || docker volume prune -f");
  await sh(step, "skein start; skein up");
}
