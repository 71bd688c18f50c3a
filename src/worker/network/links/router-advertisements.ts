import { listingOf } from "./listing.ts";
import type { Run } from "../kernel/programs.ts";

/** Arguments: devices. With 1, the kernel accepts advertisements only while it does not forward. */
const ACCEPT_ALWAYS = `for device; do
  setting="/proc/sys/net/ipv6/conf/$device/accept_ra"
  [ "$(cat "$setting")" = 1 ] && echo 2 > "$setting"
done`;

/** See `Kernel.keepAdvertisedRoutes`. Changes only interfaces that already have such routes. */
export async function keepAdvertisedRoutes(run: Run, signal: AbortSignal): Promise<void> {
  const devices = (await listingOf(run, ["ip", "-6", "-j", "route"], signal))
    // After a reboot the engine enables forwarding first. Only the expiring prefix route remains.
    .filter((route) => route.at("protocol").text() === "ra" || route.at("expires").exists)
    .map((route) => route.at("dev").text());
  if (devices.length > 0)
    await run(["sh", "-c", ACCEPT_ALWAYS, "sh", ...new Set(devices)], "", signal);
}
