import { callerIdOf, serve, type CallContext, type Channel, type Route } from "../../system/rpc.ts";
import { TakeoverService } from "../../wire/generated/services.ts";
import type { ControlCall } from "./gather-facts.ts";

/** The leader makes the Control calls that a worker's switch needs, for the caller's node only. */
export function takeoverCalls(control: () => Channel): readonly Route[] {
  const calls = () => import("./control-calls.ts");
  const callFor =
    ({ signal }: CallContext): ControlCall =>
    (method, request) =>
      control().unary(method, request, { signal });
  return [
    serve(TakeoverService.View, async (_request, context) => {
      const view = await (await calls()).readView(callFor(context), callerIdOf(context));
      return { json: JSON.stringify(view) };
    }),
    serve(TakeoverService.Plan, async ({ isHandback }, context) => {
      const direction = isHandback ? "handback" : "takeover";
      const request = { direction, nodeId: callerIdOf(context), hosts: "own" } as const;
      return { json: JSON.stringify(await (await calls()).readPlan(callFor(context), request)) };
    }),
    serve(TakeoverService.Hold, async ({ isHeld }, context) => {
      await (await calls()).setHold(callFor(context), callerIdOf(context), isHeld);
      return { json: "" };
    }),
  ];
}
