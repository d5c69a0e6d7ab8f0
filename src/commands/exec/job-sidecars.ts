// Decides how a command in a Job waits for each sidecar. The kubelet waits only for a startup probe, and the application
// does not run in this pod, so a probe that needs it would hold the command for ever.

import { at, type Json, type JsonObject, listAt, numberAt, textAt } from "../../core/json/json.ts";

const periodSeconds = 2;
const listensWithinSeconds = 300;

/** These only try a connection. Any other program may look for something that the application makes. */
const connectionCheck = /(^|[\s/])(pg_isready|mysqladmin|mariadb-admin|redis-cli|valkey-cli|nc)(\s|$)/;
const localPort = /(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1\])[: ](\d+)/g;

const networkAction = (probe: Json | undefined) => at(probe, "httpGet") ?? at(probe, "tcpSocket") ?? at(probe, "grpc");
const commandOf = (probe: Json | undefined): string => listAt(probe, "exec", "command").join(" ");
const localPortsIn = (text: string): readonly number[] => [...text.matchAll(localPort)].map(([, port]) => Number(port));
const declaredPorts = (container: Json) => listAt(container, "ports").map((port) => at(port, "containerPort"));

/** A port's name is always the container's own, and is left out. */
function probedPorts(probe: Json | undefined): readonly number[] {
  const port = at(networkAction(probe), "port");
  return typeof port === "number" ? [port] : localPortsIn(commandOf(probe));
}

/** `absent` are the containers whose own program does not run in the Job. */
export function ownStartupProbe(sidecar: Json, absent: readonly Json[]): Json | undefined {
  const probe = at(sidecar, "startupProbe");
  const closed = absent.flatMap(declaredPorts).filter((port) => !declaredPorts(sidecar).includes(port));
  return probedPorts(probe).some((port) => closed.includes(port)) ? undefined : probe;
}

/** Asks only whether the port is open, because a proxy in front of the application answers with errors without it. */
export function probeFromReadiness(sidecar: Json, absent: readonly Json[]): JsonObject | undefined {
  const readiness = at(sidecar, "readinessProbe");
  if (readiness === undefined || refersTo(sidecar, absent)) return undefined;
  const seconds = listensWithinSeconds + numberAt(readiness, 0, "initialDelaySeconds");
  const timing = {
    periodSeconds,
    timeoutSeconds: numberAt(readiness, 1, "timeoutSeconds"),
    failureThreshold: Math.ceil(seconds / periodSeconds),
  };
  if (connectionCheck.test(commandOf(readiness))) return { exec: at(readiness, "exec") ?? {}, ...timing };
  const action = networkAction(readiness);
  const port = at(action, "port");
  return port === undefined || textAt(action, "host") !== "" ? undefined : { tcpSocket: { port }, ...timing };
}

/** A sidecar that knows the application's address may listen only once that answers. */
function refersTo(sidecar: Json, absent: readonly Json[]): boolean {
  const probes = ["startupProbe", "readinessProbe", "livenessProbe"];
  const probed = (container: Json) => probes.flatMap((probe) => probedPorts(at(container, probe)));
  const closed = [...absent.flatMap(declaredPorts), ...absent.flatMap(probed)];
  const values = listAt(sidecar, "env").map((variable) => textAt(variable, "value"));
  const named = localPortsIn([...listAt(sidecar, "command"), ...listAt(sidecar, "args"), ...values].join(" "));
  return [...probed(sidecar), ...named].some((port) => closed.includes(port) && !declaredPorts(sidecar).includes(port));
}
