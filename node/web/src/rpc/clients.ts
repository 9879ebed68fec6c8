// Clients of the node that this page came from, over gRPC-web.
//
// This module has only the calls that the start page makes. The clients for views after the log-in are in services.ts,
// because the browser needs much time to decode the descriptions of their types.

import type { DescService } from "@bufbuild/protobuf";
import { type Client, createClient, type Interceptor } from "@connectrpc/connect";
import { createGrpcWebTransport } from "@connectrpc/connect-web";
import { AuthService } from "../gen/start/carrel/v1/auth_pb";
import { CatalogService } from "../gen/start/carrel/v1/catalog_pb";
import { noteServersClock } from "../time";
import { ROOT } from "../route";

/** The time limit of one attempt. After it, the next attempt may reach another node. */
const ATTEMPT_MS = 5_000;

/**
 * The session token, if the node has not put it into a cookie. Nodes of the previous release do not, so this happens
 * during an upgrade. The token is kept only in memory.
 */
let ownToken = "";

export function keepToken(token: string) {
  ownToken = token;
}

const session: Interceptor = (next) => async (request) => {
  request.header.set("carrel-keep-session", location.protocol === "https:" ? "secure" : "plain");
  if (ownToken) request.header.set("authorization", `Bearer ${ownToken}`);
  const response = await next(request);
  noteServersClock(response.header.get("date"));
  return response;
};

const transport = createGrpcWebTransport({
  baseUrl: location.origin + ROOT,
  interceptors: [session],
  defaultTimeoutMs: ATTEMPT_MS,
});

export const clientOf = <S extends DescService>(service: S): Client<S> => createClient(service, transport);

export const auth = clientOf(AuthService);
export const catalog = clientOf(CatalogService);
