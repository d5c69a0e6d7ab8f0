// Serves pod metrics on loopback as apps, the kubelet and kube-state-metrics do. Counters grow with each scrape.
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";

const checkout = 'namespace="shop",pod="checkout-6d5f9c7b8d-x2x4q"';
const cart = 'namespace="shop",pod="cart-0"';
const container = `${checkout},container="checkout"`;

/** One of four requests to checkout fails, each takes less than 0.1 s, and none to cart fails. */
const text = (looks: number): string => `
http_requests_total{${checkout},code="200"} ${looks * 30}
http_requests_total{${checkout},code="500"} ${looks * 10}
http_requests_total{${cart},code="200"} ${looks * 5}
http_request_duration_seconds_bucket{${checkout},le="0.1"} ${looks * 38}
http_request_duration_seconds_bucket{${checkout},le="+Inf"} ${looks * 40}
container_memory_working_set_bytes{${container},image="checkout"} 1000
container_cpu_usage_seconds_total{${container},image="checkout"} ${looks}
container_cpu_cfs_throttled_periods_total{${container}} ${looks}
container_cpu_cfs_periods_total{${container}} ${looks * 10}
kube_pod_container_status_restarts_total{${container}} 3
`;

/** Its `host:port`. */
export async function startShop(t: { after(work: () => Promise<void>): void }, metrics = text): Promise<string> {
  let looks = 0;
  const server = createServer((_request, response) => {
    looks += 1;
    response.writeHead(200, { "content-type": "text/plain; version=0.0.4" }).end(metrics(looks).trimStart());
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.after(async () => {
    server.closeAllConnections();
    await new Promise<void>((resolve) => server.close(() => resolve()));
  });
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}
