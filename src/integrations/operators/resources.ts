// Finds operators' resources: all in a workspace, or one by name.

import { mapConcurrently } from "../../core/async/map-concurrently.ts";
import { isRefusal, type Refusal, refuse, withCorrection, withWrongValue } from "../../core/refusal.ts";
import { nearest } from "../../core/text/nearest.ts";
import type { Place, Row, State } from "../../operator-kit/protocol.ts";
import type { Connected } from "../system/over-nats.ts";
import { resourceCommand } from "./params.ts";
import { fetchResourceRows, fetchResourceState, type Server } from "./queries.ts";
import {
  findOperator,
  type RegisteredOperator,
  type Registry,
  readRegistry,
  requireOperator,
  resourceId,
} from "./registry.ts";

export interface ListedResource {
  readonly server: Server;
  readonly rows: readonly Row[] | Refusal;
}

export const servesWorkspace = ({ workspaces }: RegisteredOperator, workspace: string): boolean =>
  workspaces.length === 0 || workspaces.includes(workspace);

export function listResources(
  connected: Connected,
  operators: readonly RegisteredOperator[],
  workspace: string | null,
): Promise<readonly ListedResource[]> {
  const servers = operators
    .filter((operator) => workspace === null || servesWorkspace(operator, workspace))
    .flatMap((operator) => operator.types.map((type) => ({ operator, type })));
  return mapConcurrently(servers, 100, async (server) => ({
    server,
    rows: await fetchResourceRows(connected, server, workspace),
  }));
}

/** The type may be left out where the operator has only one. */
export function requireServer(registry: Registry, name: string, typeName: string | undefined): Server | Refusal {
  const operator = requireOperator(registry, name);
  if (isRefusal(operator)) return operator;
  const { types } = operator;
  const type = typeName === undefined && types.length === 1 ? types[0] : types.find((entry) => entry.name === typeName);
  if (type !== undefined) return { operator, type };
  const names = types.map((entry) => entry.name).join(", ");
  if (typeName === undefined)
    return refuse("ambiguous-target", `The operator ${name} has several types: ${names}.`, "Name one with --type.");
  return withCorrection(
    { value: typeName, placeholder: "TYPE" },
    refuse("no-such-kind", `The operator ${name} has no type “${typeName}”.`, `Its types: ${names}.`),
  );
}

export function findClaimingServer(registry: Registry, place: Place): Server | null {
  const [name = "", typeName] = registry.claims[resourceId(place)] ?? [];
  const operator = findOperator(registry, name);
  const type = operator?.types.find((entry) => entry.name === typeName);
  return operator === null || type === undefined ? null : { operator, type };
}

export interface FoundResource extends Server {
  readonly state: State;
}

/** Also finds a resource that only the registry knows; its status is then `deleted`. */
export async function findResource(connected: Connected, place: Place): Promise<FoundResource | Refusal> {
  const registry = await readRegistry(connected);
  if (isRefusal(registry)) return registry;
  const server = findClaimingServer(registry, place) ?? (await findUnclaimed(connected, registry, place));
  if (isRefusal(server)) return server;
  const state = await fetchResourceState(connected, server, place);
  return isRefusal(state) ? state : { ...server, state };
}

/** After a restore of the registry, an operator may have resources that the registry lacks. */
async function findUnclaimed(connected: Connected, { operators }: Registry, place: Place): Promise<Server | Refusal> {
  const listed = await listResources(connected, operators, place.workspace);
  const namesIn = ({ rows }: ListedResource) => (isRefusal(rows) ? [] : rows.map(({ name }) => name));
  const found = listed.find((entry) => namesIn(entry).includes(place.name));
  if (found !== undefined) return found.server;
  const [name] = nearest(place.name, listed.flatMap(namesIn));
  return withWrongValue(
    place.name,
    refuse(
      "no-such-target",
      `There is no resource “${place.name}” in the workspace ${place.workspace}.`,
      name === undefined
        ? `List: \`/ops resource get -w ${place.workspace}\``
        : `Did you mean \`/ops ${resourceCommand("get", { ...place, name })}\`?`,
    ),
  );
}

export function missingResourceRefusal({ operator, state }: FoundResource): Refusal {
  return refuse(
    "no-such-target",
    `The operator ${operator.name} does not have ${resourceId(state)}: its command has not arrived, or it was deleted.`,
    `To free its name: \`/ops ${resourceCommand("delete", state)}\``,
  );
}
