import { described, list, number, object, text, type TypeOf } from "./shape.ts";

/** Every field but `atMs` is a sum, so samples merge by addition. */
const SAMPLE = object({
  atMs: described(number, "End of the period."),
  requests: number,
  errors: described(number, "Responses with a status from 500."),
  waitMs: described(number, "Sum of the times until each response began."),
});
export type TrafficSample = TypeOf<typeof SAMPLE>;

export const TRAFFIC = object({
  fromMs: number,
  toMs: number,
  stepMs: described(number, "Length of each sample's period."),
  sites: list(
    object({ host: text, samples: described(list(SAMPLE), "Omits periods without a request.") }),
  ),
});
export type BoardTraffic = TypeOf<typeof TRAFFIC>;
