import type { Allowance } from "../evidence.ts";
import type { Defect, Service } from "../shop.ts";
import type { Step, YearEvent } from "../step.ts";
import { NOTICE_MS } from "../costs.ts";

const REJECTED: Allowance = { alerts: ["rolled-back"] };

export const RELEASE_EVENTS: Readonly<Record<string, YearEvent>> = {
  release: { allowance: {}, run: (step) => step.release(step.shop.change("web")) },
  "release-migrates": {
    allowance: {},
    run: (step) => step.release(step.shop.change("web", { schema: step.shop.main.web.schema + 1 })),
  },
  "release-crashes": { allowance: REJECTED, run: badRelease("web", "crashes") },
  "release-wrong-port": { allowance: REJECTED, run: badRelease("web", "wrong port") },
  "release-hangs": { allowance: REJECTED, run: badRelease("web", "hangs") },
  "release-answers-500": { allowance: REJECTED, run: badRelease("web", "answers 500") },
  "backend-breaks-site": {
    allowance: { outageSeconds: 45, failures: "any", ...REJECTED },
    run: breakBackend,
  },
  "uploads-release": {
    allowance: { outageSeconds: 15 },
    run: (step) => step.release(step.shop.change("uploads"), "uploads"),
  },
  "uploads-crashes": {
    allowance: { outageSeconds: 30, failures: "any", ...REJECTED },
    run: badRelease("uploads", "crashes"),
  },
  "old-branch": { allowance: { outageSeconds: 30 }, run: deployOldBranch },
  "read-replica": { allowance: {}, run: tryReadReplica },
  preview: { allowance: {}, run: (step) => preview(step).then(() => previewOnSameData(step)) },
  "killed-up": { allowance: {}, run: killDeployment },
  scale: { allowance: {}, run: scaleUpAndDown },
};

/** The operator rolls back only if the site stays away, once Skein has had time to notice. */
function badRelease(service: Service, defect: Defect): YearEvent["run"] {
  return async (step) => {
    const edit = (text: string): string =>
      text.replace('shop.internal:8000"', service === "web" ? "$&, update_limit: 20s" : "$&");
    await step.deploy({ ...step.shop.change(service, { defect }), edit }, service);
    if (!(await step.isServedWithin(NOTICE_MS / 1000))) await step.repair("rollback");
  };
}

/** The site gets a backend, whose next release listens but answers with errors. */
async function breakBackend(step: Step): Promise<void> {
  const { shop, laptop } = step;
  const checkOut = (defect: Defect | ""): Promise<void> => {
    const prices = `
    environment: { PRICES_URL: "http://prices:8000" }
  prices:
    build: .
    restart: always
    env_file: db.env
    environment: { DEFECT: "${defect}" }
    x-skein: { update_limit: 20s }
  migrate:
    build:`;
    const edit = (text: string): string =>
      text
        .replace("\n  migrate:\n    build:", prices)
        .replace("depends_on:\n", "$&      prices: { condition: service_started }\n");
    return shop.checkOut({ ...shop.main, edit });
  };
  await checkOut("");
  await laptop.must("up");
  await checkOut("answers 500");
  const { code, stdout } = await laptop.attempt("up");
  if (!(await step.isServedWithin(NOTICE_MS / 1000))) await step.repair("rollback");
  await shop.checkOut(shop.main);
  await laptop.must("up --remove-orphans");
  if (code === 0 || !stdout.includes("Rolled back: shop_prices"))
    throw new Error(`up of a broken backend exited with ${code}, and did not roll it back`);
}

/** The branch is from before the project had a standby. */
async function deployOldBranch(step: Step): Promise<void> {
  const { shop } = step;
  await step.deploy({ ...shop.change("web"), edit: (text) => text.replace(/^x-skein: .*/, "") });
  await step.sleep(30); // Until the mistake is noticed.
  await step.release(shop.main);
}

/** The new service looks like a member of a replicated database, which would get no standby. */
async function tryReadReplica(step: Step): Promise<void> {
  const { shop, laptop } = step;
  const replica = `
  reports:
    image: postgres:18
    env_file: db.env
    environment: { PRIMARY_HOST: db }
    volumes: ["reports:/var/lib/postgresql"]
volumes:
  reports:`;
  await step.deploy({ ...shop.main, edit: (text) => text.replace("\nvolumes:", replica) });
  await shop.checkOut(shop.main);
  await laptop.must("up --remove-orphans");
  await laptop.must("volume rm --yes shop_reports");
}

async function preview({ shop, laptop, previews }: Step): Promise<void> {
  const commit = shop.change("web");
  previews.push(commit.web.version);
  await shop.checkOut(commit);
  await laptop.must("up -p pr-2", "PREFIX=pr-2.").finally(() => laptop.must("down -p pr-2 -v"));
}

/** A volume with a fixed name is the same in every project. */
async function previewOnSameData({ shop, laptop, prng }: Step): Promise<void> {
  for (const key of prng.shuffle(["data", "files"])) {
    const edit = (text: string): string => text.replace(`\n  ${key}:`, `$& { name: shop_${key} }`);
    await shop.checkOut({ ...shop.main, edit });
    const { stdout } = await laptop.attempt("up -p pr-3", "PREFIX=pr-3.");
    if (stdout.includes("has the data of service")) continue;
    await laptop.must("down -p pr-3");
    throw new Error(`a preview on shop_${key} was not refused`);
  }
}

/** A pipeline is cancelled, and the next push deploys. */
async function killDeployment(step: Step): Promise<void> {
  const { shop, laptop, prng } = step;
  await shop.checkOut(shop.change("web"));
  await laptop.kill("up", "Took a point", prng.below(5000));
  await step.release(shop.change("web"));
}

/** A script may rely on the surplus containers being gone once the command has returned. */
async function scaleUpAndDown(step: Step): Promise<void> {
  await step.laptop.must("scale web=4");
  await step.sleep(10); // The visitors reach the new replicas.
  await step.laptop.must("service scale shop_web=1");
  const list = "docker ps --quiet --filter label=com.docker.swarm.service.name=shop_web";
  const lists = await Promise.all(step.survivors.map(({ system }) => system.sh(list)));
  const count = lists.join(" ").match(/\w+/g)?.length ?? 0;
  if (count !== 1) throw new Error(`${count} containers of web run after scaling to 1`);
}
