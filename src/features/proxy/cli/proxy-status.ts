import type { CommandContext } from "../../../cli/command.ts";

export interface ProxyRoute {
  readonly Host: string;
  readonly Path: string;
  readonly Port: number;
  readonly ServiceName: string;
  readonly Broken: boolean;
  /** Why the route is broken. Absent under an earlier release. */
  readonly Problem?: string;
  readonly HealthyTasks: number;
  readonly DesiredTasks: number;
  /** Absent under an earlier release. */
  readonly Settings?: readonly string[];
  readonly Certificate: string;
  readonly ExpiresAt: string;
}

export interface ProxyStatus {
  readonly State: "disabled" | "updating" | "running" | "failed";
  readonly Summary: string;
  readonly Routes: readonly ProxyRoute[];
  readonly Problems: readonly string[];
}

export function readProxyStatus({ client }: CommandContext): Promise<ProxyStatus> {
  return client.get<ProxyStatus>("/skein/proxy");
}
