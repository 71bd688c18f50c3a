import { messageOf } from "../../../src/base/errors.ts";
import { unprotected } from "./checks.ts";
import { VOLUMES } from "./evidence.ts";
import { CommandFailure } from "./laptop.ts";
import type { Server } from "./server.ts";
import type { Step } from "./step.ts";

const PATIENCE_SECONDS = 120;
/** Wait for the sites after a failed command or a repair, before the next repair. */
const WATCHING_SECONDS = 20;

/** Tries ever coarser repairs until the sites answer through all hosts. Adds their failures to `errors`. */
export async function restoreService(
  step: Step,
  servers: readonly Server[],
  errors: unknown[],
): Promise<void> {
  const failure = errors.find((error) => error instanceof CommandFailure);
  const repeat = (): Promise<void> => step.repair(failure?.line ?? "up --yes");
  const repairs = [
    repeat,
    () => step.reboot(servers).then(repeat),
    () => step.repair("up --yes --force-recreate"),
  ];
  await step.shop.checkOut(step.shop.main);
  let seconds = failure ? WATCHING_SECONDS : PATIENCE_SECONDS;
  while (!(await step.isServedWithin(seconds, servers))) {
    const repair = repairs.shift();
    if (!repair)
      throw new Error(
        ["The sites stay away, despite all repairs", ...errors.map(messageOf)].join("\n    "),
      );
    await repair().catch((error: unknown) => errors.push(error));
    seconds = repairs.length > 0 ? WATCHING_SECONDS : PATIENCE_SECONDS;
  }
}

/** A new standby gets the earlier points last. The next event may be the loss of their only other copy. */
export async function awaitStandby(step: Step, sinceMs: number): Promise<void> {
  const { laptop } = step;
  const isProtected = async (): Promise<boolean> => {
    const volumes = await laptop.volumes(VOLUMES).catch(() => []);
    return (
      unprotected(volumes, sinceMs).length === 0 &&
      volumes.every(({ history }) => !history?.awaited) &&
      // The leader counts the awaited points only some time after a standby's first copy.
      (await laptop.areMostPointsCopied().catch(() => false))
    );
  };
  await step.within(PATIENCE_SECONDS, isProtected, 1.5);
}
