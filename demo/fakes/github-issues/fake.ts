// A fake of one repository's GitHub issues, for a token without push access, whose labels GitHub silently drops.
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

export function fakeGithubIssues(): FakeTracker {
  const { tickets, limits } = noTickets();
  const answer = ({ method, path, query, headers, body }: FakeSystemCall): FakeSystemAnswer => {
    const shown = ({ isClosed, ...one }: StoredTicket) => ({
      ...one,
      state: isClosed ? "closed" : "open",
      html_url: `http://${headers.host}/acme/shop/issues/${one.number}`,
    });
    if (path === "/repos/acme/shop") return { status: 200, body: { has_issues: true } };
    const one = tickets.find(({ number }) => path.endsWith(`/acme/shop/issues/${number}`));
    if (one !== undefined) return { status: 200, body: shown(one) };
    if (path !== "/repos/acme/shop/issues") return failedWith(404, "Not Found");
    if (method === "GET") {
      const found = tickets.filter(
        ({ isClosed }) => !query.has("labels") && (!isClosed || query.get("state") === "all"),
      );
      return { status: 200, body: pageOfTickets(found, query).map(shown) };
    }
    if (tickets.length >= limits.created)
      return { ...failedWith(403, "You have exceeded a secondary rate limit"), headers: { "retry-after": "60" } };
    const title = textAt(body as Json, "title");
    if (title === "" || title.length > 256) return failedWith(422, "Validation Failed");
    return {
      status: 201,
      body: shown(storeTicket(tickets, { title, body: textAt(body as Json, "body"), labels: [] })),
    };
  };
  return { tickets, limits, answer, settings: { kind: "github", project: "acme/shop", labels: ["incident"] } };
}
