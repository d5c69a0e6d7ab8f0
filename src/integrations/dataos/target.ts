// Grants and revokes DataOS use cases through grant resources.
// Source: dataos.info, docs/resources/grant and docs/resources/manifest_attributes. The paths are those of the Poros
// and Heimdall REST interfaces as its documentation and Python SDK show them (docs/use/temporary-access.md).
import { createHash } from "node:crypto";
import { parseUseCaseId, type UseCase, useCaseName } from "../../core/config/access-targets.ts";
import { at, type Json, listAt, textAt } from "../../core/json/json.ts";
import type { Person } from "../../core/person.ts";
import type { Member, Membership, MembershipOutcome, OpenedTarget } from "../../core/ports/access-targets.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { idFromClaim } from "../https/claimed-id.ts";
import { deadlineSignal } from "../https/deadline.ts";
import type { JsonApi } from "../https/json.ts";

export interface DataosSettings {
  readonly name: string;
  /** The claim of the sign-in that holds the DataOS user id. */
  readonly claim: string;
  /** The use cases that may be granted. */
  readonly useCases: readonly UseCase[];
}

const grantsPath = "/poros/api/v1/resources/grant";

export function dataosTarget(api: JsonApi, settings: DataosSettings): OpenedTarget {
  const { name, useCases } = settings;
  return {
    name,
    title: api.system,
    memberOf: (person) => findUser(api, settings, person),
    observe: (member, role) => observe(api, member, role),
    async add(member, role, deadlineMs): Promise<MembershipOutcome> {
      const useCase = useCases.find((candidate) => useCaseName(candidate) === role);
      if (useCase === undefined)
        return { kind: "refused", refusal: api.notNamed(`use case ${role}`, useCases.map(useCaseName)) };
      const body = grantResource(grantName(member, role), member, useCase);
      const signal = deadlineSignal(deadlineMs);
      const answer = await api.send({ method: "POST", path: "/poros/api/v1/resources", body, signal });
      if (answer.kind !== "answer") return answer;
      return answer.status === 404
        ? { kind: "refused", refusal: api.hasNo(`use case ${useCase.id}`) }
        : { kind: "done" };
    },
    async remove(member, role, deadlineMs): Promise<MembershipOutcome> {
      const path = `${grantsPath}/${grantName(member, role)}`;
      const answer = await api.send({ method: "DELETE", path, signal: deadlineSignal(deadlineMs) });
      return answer.kind === "answer" ? { kind: "done" } : answer;
    },
    async examine() {
      const read = await api.read(`${grantsPath}/countersign-doctor`);
      return isRefusal(read) ? read : null;
    },
  };
}

/**
 * Returns a unique grant name for each person and role: at most 48 characters, `[a-z0-9]([-a-z0-9]*[a-z0-9])`. Two
 * people or roles never share one, however their names are written.
 */
export function grantName(member: Member, role: string): string {
  const hash = createHash("sha256").update(`${member.id}\n${role}`, "utf8").digest("hex").slice(0, 32);
  return `countersign-${hash}`;
}

/** `approve: true` activates the grant. Without it, DataOS would ask its own approvers again. */
function grantResource(name: string, member: Member, useCase: UseCase): Json {
  return {
    name,
    version: "v1alpha",
    type: "grant",
    layer: "user",
    description: "Granted for a time by Countersign, which also removes it",
    grant: {
      policy_use_case_id: useCase.id,
      subjects: [`users:id:${member.id}`],
      values: useCase.values,
      requester: "countersign",
      approve: true,
    },
  };
}

async function observe(api: JsonApi, member: Member, role: string): Promise<Membership | Refusal> {
  const name = grantName(member, role);
  const read = await api.read(`${grantsPath}/${name}`);
  if (isRefusal(read)) return read;
  const isInForce = read !== null && at(read, "grant", "approve") === true && textAt(read, "status") !== "deleted";
  if (!isInForce) return { isMember: false, otherwise: "" };
  // An edited grant is still in force but is not what was approved, so it counts as neither revoked nor granted.
  return isMatchingGrant(read, member, role)
    ? { isMember: true, otherwise: "" }
    : api.message(`the grant ${name} is about something else than was given`);
}

function isMatchingGrant(resource: Json, member: Member, role: string): boolean {
  const subjects = listAt(resource, "grant", "subjects");
  const isTheirs = subjects.length === 1 && subjects[0] === `users:id:${member.id}`;
  return isTheirs && textAt(resource, "grant", "policy_use_case_id") === parseUseCaseId(role);
}

export async function findUser(
  api: JsonApi,
  settings: Pick<DataosSettings, "claim">,
  person: Person,
): Promise<Member | Refusal> {
  const form = /^[A-Za-z0-9._@-]{1,128}$/;
  const id = idFromClaim(person, { system: api.system, claim: settings.claim, form });
  if (isRefusal(id)) return id;
  const user = await api.read(`/heimdall/api/v1/users/${encodeURIComponent(id)}`);
  if (isRefusal(user)) return user;
  if (user === null || textAt(user, "id") !== id) return api.message(`it has no user ${id}`);
  return { id, name: textAt(user, "name") || id };
}
