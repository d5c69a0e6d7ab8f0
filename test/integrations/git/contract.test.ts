// Runs the contract of Git hosts against each host's fake.
import { after } from "node:test";
import { gitHostContract } from "../../contracts/git-hosts.ts";
import { contractRepository, fakeBed, hosts } from "./fakes.ts";

const beds = await Promise.all(
  hosts.map(
    async ([system, fakeOf]) => [system.title, await fakeBed({ after }, system, fakeOf(contractRepository()))] as const,
  ),
);
for (const [title, bed] of beds) gitHostContract(title, bed);
