// A fake Jira project with a required custom field, and a search that can lag.
import { at, type Json, type JsonObject, listAt, mapAt, textAt } from "../../../src/core/json/json.ts";
import type { FakeSystemAnswer, FakeSystemCall } from "../system/fake.ts";
import { type FakeTracker, noTickets, storeTicket } from "../system/sample-tickets.ts";

const team = { fieldId: "customfield_10010", name: "Team", required: true, hasDefaultValue: false };
const priority = { fieldId: "priority", name: "Priority", required: true, hasDefaultValue: true };
const ok = (body: Json): FakeSystemAnswer => ({ status: 200, body });
const wrong = (field: string, says: string): FakeSystemAnswer => ({
  status: 400,
  body: { errorMessages: [], errors: { [field]: says } },
});

export function fakeJira(kind: "jira-cloud" | "jira-data-center"): FakeTracker {
  const { tickets, limits } = noTickets();
  const isCloud = kind === "jira-cloud";
  const root = `/rest/api/${isCloud ? 3 : 2}`;
  const create = (fields: JsonObject): FakeSystemAnswer => {
    if (tickets.length >= limits.created) return { status: 429, headers: { "retry-after": "60" } };
    const [title, body] = [textAt(fields, "summary"), fields.description ?? null];
    if (!/^.{1,255}$/.test(title)) return wrong("summary", "The summary is invalid.");
    if (at(fields, "issuetype", "id") !== "10001") return wrong("issuetype", "Specify an issue type");
    if (textAt(fields, team.fieldId, "value") === "") return wrong(team.fieldId, "Team is required.");
    if (isCloud ? at(body, "type") !== "doc" : typeof body !== "string")
      return wrong("description", "Operation value has the wrong type");
    const { number } = storeTicket(tickets, { title, body, labels: listAt(fields, "labels") });
    return { status: 201, body: { id: `${10_000 + number}`, key: `OPS-${number}` } };
  };
  const answer = ({ method, path, query, body }: FakeSystemCall): FakeSystemAnswer => {
    if (method === "POST" && path === `${root}/issue`) return create(mapAt(body as Json, "fields"));
    if (path === `${root}/issue/createmeta/OPS/issuetypes`)
      return ok({ [isCloud ? "issueTypes" : "values"]: [{ id: "10001", name: "Task" }] });
    if (path === `${root}/issue/createmeta/OPS/issuetypes/10001`)
      return ok({ [isCloud ? "fields" : "values"]: [team, priority] });
    if (path === `${root}/search${isCloud ? "/jql" : ""}`) {
      const word = /description ~ "(\w+)"/.exec(query.get("jql") ?? "")?.[1] ?? "";
      const found = tickets.slice(0, limits.indexed).filter((one) => JSON.stringify(one.body).includes(word));
      const hasKeys = !isCloud || query.has("fields");
      return ok({
        issues: found.map(({ number }) => ({ id: `${10_000 + number}`, ...(hasKeys ? { key: `OPS-${number}` } : {}) })),
      });
    }
    const one = tickets.find(({ number }) => path === `${root}/issue/OPS-${number}`);
    if (one === undefined) return { status: 404, body: { errorMessages: ["Issue does not exist"] } };
    return ok({ fields: { status: { statusCategory: { key: one.isClosed ? "done" : "new" } } } });
  };
  const fields = { [team.fieldId]: { value: "Payments" } };
  return { tickets, limits, answer, settings: { kind, project: "OPS", labels: ["incident"], fields } };
}
