// A fake of one GitLab project's issues. It obeys the quick action /close in a description.
import { type Json, textAt } from "../../../src/core/json/json.ts";
import type { FakeSystemAnswer, FakeSystemCall } from "../system/fake.ts";
import {
  type FakeTracker,
  failedWith,
  noTickets,
  pageOfTickets,
  type StoredTicket,
  storeTicket,
} from "../system/sample-tickets.ts";

const home = "/api/v4/projects/acme/shop";

const shown = ({ number: iid, title, body, labels, isClosed }: StoredTicket) => ({
  id: 9_000 + iid,
  iid,
  title,
  labels,
  description: body,
  state: isClosed ? "closed" : "opened",
  moved_to_id: null,
  web_url: `https://gitlab.example.com/acme/shop/-/issues/${iid}`,
});

export function fakeGitlabIssues(): FakeTracker {
  const { tickets, limits } = noTickets();
  const answer = ({ method, path, query, body }: FakeSystemCall): FakeSystemAnswer => {
    if (path === home) return { status: 200, body: { issues_access_level: "enabled" } };
    const one = tickets.find(({ number }) => path === `${home}/issues/${number}`);
    if (one !== undefined) return { status: 200, body: shown(one) };
    if (path !== `${home}/issues`) return failedWith(404, "404 Not found");
    if (method === "GET") return { status: 200, body: pageOfTickets(tickets, query).map(shown) };
    if (tickets.length >= limits.created) return { status: 429, text: "Retry later", headers: { "retry-after": "60" } };
    const given = (key: string) => textAt(body as Json, key);
    if (given("title") === "" || given("title").length > 255) return failedWith(400, "title is invalid");
    const kept = storeTicket(tickets, {
      title: given("title"),
      body: given("description"),
      labels: given("labels").split(","),
    });
    kept.isClosed = /^\/close\b/m.test(given("description").replaceAll(/^```.*?\n```$/gms, ""));
    return { status: 201, body: shown(kept) };
  };
  return { tickets, limits, answer, settings: { kind: "gitlab", project: "acme/shop", labels: ["incident"] } };
}
