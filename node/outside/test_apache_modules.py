"""The site of docs/directories.md with Debian's modules for CAS, SAML and Shibboleth. The test plays the campus."""

import re
import uuid
from base64 import b64encode
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
import requests

from ground import PORTS, ROOT, need, run
from library import Library

pytestmark = pytest.mark.nightly
GUIDE = (ROOT / "docs/directories.md").read_text()
ATTRIBUTES = {"uid": "maria", "displayName": "María García", "mail": "maria@example.org", "affiliation": "law"}
SAML, DSIG = "urn:oasis:names:tc:SAML:2.0", "http://www.w3.org/2000/09/xmldsig#"


class Site:
    def __init__(self, ground, module, settings):
        """Starts Apache with the lines that the guide has for the module."""
        need(f"/etc/apache2/mods-available/{module}.load")
        self.ground, port = ground, next(PORTS)
        self.url, self.browser = f"https://127.0.0.1:{port}", requests.Session()
        self.browser.verify, self.browser.trust_env = ground.authority, False
        self.library = Library(ground, CARREL_TRUSTED_PROXIES="127.0.0.1", CARREL_SECRETS_DIR=str(ground.folder))
        ground.file("apache", "SECRET")
        provider = {"name": "campus", "title": "Campus", "kind": "KIND_PROXY", "secretFile": "apache"}
        self.library.set(pageAddress=self.url, providers=[provider])
        _, _, lines, attribute, _ = re.search(rf"\| .*`{module}`.*", GUIDE)[0].split("|")
        site = GUIDE.split("```apache\n")[1].split("```")[0]
        site = re.sub(r"AuthType Basic.*?valid-user", "\n".join(re.findall("`(.*?)`", lines)), site, flags=re.S)
        site = site.replace("reqenv:", attribute.strip(" `").removesuffix("mail")).replace("443", str(port))
        site = re.sub(r"/etc/ssl/\S+", ground.certificate, site).replace("seats.example.org", f"127.0.0.1:{port}")
        site = site.replace("carrel.example.org:7400", self.library.first.address)
        ground.apache(port, ["authn_core", "authz_user", "headers", module], f"{settings}\n{site}")
        # The module sends a stranger to the campus, whatever the browser claims.
        self.browser.headers.update({"remote-user": "admin", "remote-groups": "staff", "cas-affiliation": "staff"})
        assert self.browser.get(f"{self.url}/sign-in/campus").text == "campus"

    def assert_signed_in(self):
        assert self.browser.get(f"{self.url}/sign-in/campus?to=/day").url == f"{self.url}/day"
        own = self.library.call(self.browser.cookies["carrel-session"], "users/maria")
        assert own["user"]["displayName"] == "María García"
        assert [one["group"] for one in own["profile"]["groups"]] == ["law"]

    def post_assertion(self, path):
        to, now = self.url + path, datetime.now(UTC)
        issued, end = (f"{time:%FT%TZ}" for time in [now, now + timedelta(minutes=5)])
        name, canonical = f"_{uuid.uuid4().hex}", 'Algorithm="http://www.w3.org/2001/10/xml-exc-c14n#"'
        values = "".join(
            f'<Attribute Name="{key}"><AttributeValue>{text}</AttributeValue></Attribute>'
            for key, text in ATTRIBUTES.items()
        )
        response = f"""<p:Response xmlns:p="{SAML}:protocol" xmlns="{SAML}:assertion" ID="{name}" Version="2.0"
          IssueInstant="{issued}" Destination="{to}"><Issuer>urn:campus</Issuer>
          <Signature xmlns="{DSIG}"><SignedInfo><CanonicalizationMethod {canonical}/>
          <SignatureMethod Algorithm="http://www.w3.org/2001/04/xmldsig-more#rsa-sha256"/><Reference URI="#{name}">
          <Transforms><Transform Algorithm="{DSIG}enveloped-signature"/><Transform {canonical}/></Transforms>
          <DigestMethod Algorithm="http://www.w3.org/2001/04/xmlenc#sha256"/><DigestValue/></Reference></SignedInfo>
          <SignatureValue/></Signature><p:Status><p:StatusCode Value="{SAML}:status:Success"/></p:Status>
          <Assertion ID="a{name}" Version="2.0" IssueInstant="{issued}"><Issuer>urn:campus</Issuer>
          <Subject><NameID Format="{SAML}:nameid-format:transient">{name}</NameID>
          <SubjectConfirmation Method="{SAML}:cm:bearer">
          <SubjectConfirmationData Recipient="{to}" NotOnOrAfter="{end}"/></SubjectConfirmation></Subject>
          <Conditions><AudienceRestriction><Audience>urn:seats</Audience></AudienceRestriction></Conditions>
          <AuthnStatement AuthnInstant="{issued}"><AuthnContext>
          <AuthnContextClassRef>{SAML}:ac:classes:Password</AuthnContextClassRef></AuthnContext></AuthnStatement>
          <AttributeStatement>{values}</AttributeStatement></Assertion></p:Response>"""
        file = self.ground.file("response.xml", response)
        signed = run(
            "xmlsec1", "--sign", "--privkey-pem", self.ground.folder / "saml.key", "--id-attr:ID", "Response", file
        )
        answer = self.browser.post(to, {"SAMLResponse": b64encode(signed.encode()), "RelayState": f"{self.url}/"})
        assert answer.ok, answer.text


@pytest.fixture
def campus(ground):
    values = "".join(f"<cas:{key}>{text}</cas:{key}>" for key, text in ATTRIBUTES.items())
    valid = f"""<cas:serviceResponse xmlns:cas="http://www.yale.edu/tp/cas"><cas:authenticationSuccess>
      <cas:user>maria</cas:user><cas:attributes>{values}</cas:attributes>
      </cas:authenticationSuccess></cas:serviceResponse>"""
    return ground.receiver(lambda path, *_: (200, {}, valid if path.startswith("/validate") else "campus"))


@pytest.fixture
def metadata(ground, campus):
    need("xmlsec1")
    run(
        *"openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=campus -keyout saml.key -out saml.crt".split(),
        cwd=ground.folder,
    )
    certificate = "".join((ground.folder / "saml.crt").read_text().splitlines()[1:-1])
    text = f"""<EntityDescriptor xmlns="{SAML}:metadata" entityID="urn:campus">
      <IDPSSODescriptor protocolSupportEnumeration="{SAML}:protocol"><KeyDescriptor use="signing">
      <KeyInfo xmlns="{DSIG}"><X509Data><X509Certificate>{certificate}</X509Certificate></X509Data></KeyInfo>
      </KeyDescriptor><SingleSignOnService Binding="{SAML}:bindings:HTTP-Redirect" Location="{campus}/login"/>
      </IDPSSODescriptor></EntityDescriptor>"""
    return ground.file("campus.xml", text)


def test_cas(ground, campus):
    sessions = Path(ground.folder, "sessions")
    sessions.mkdir()
    sessions.chmod(0o777)
    settings = f"""CASCookiePath {sessions}/
      CASLoginURL {campus}/login
      CASValidateURL {campus}/validate
      CASCertificatePath {ground.authority}"""
    site = Site(ground, "auth_cas", settings)
    site.browser.get(f"{site.url}/sign-in/campus?ticket=ST-1")
    site.assert_signed_in()


def test_mellon(ground, metadata):
    settings = f"""MellonLockFile {ground.folder}/lock
      <Location />
        MellonSPentityId urn:seats
        MellonSPPrivateKeyFile {ground.folder}/saml.key
        MellonSPCertFile {ground.folder}/saml.crt
        MellonIdPMetadataFile {metadata}
      </Location>"""
    site = Site(ground, "auth_mellon", settings)
    site.post_assertion("/mellon/postResponse")
    site.assert_signed_in()


def test_shibboleth(ground, metadata):
    need("shibd")
    port, names = next(PORTS), "".join(f'<Attribute name="{key}" id="{key}"/>' for key in ATTRIBUTES)
    attributes = ground.file(
        "attributes.xml", f'<Attributes xmlns="urn:mace:shibboleth:2.0:attribute-map">{names}</Attributes>'
    )
    text = f"""<SPConfig xmlns="urn:mace:shibboleth:3.0:native:sp:config" logger="console.logger">
      <TCPListener address="127.0.0.1" port="{port}"/>
      <ApplicationDefaults entityID="urn:seats" REMOTE_USER="uid">
      <Sessions cookieProps="https" redirectLimit="exact"><SSO entityID="urn:campus">SAML2</SSO></Sessions>
      <MetadataProvider type="XML" path="{metadata}"/><AttributeExtractor type="XML" path="{attributes}"/>
      </ApplicationDefaults><SecurityPolicyProvider type="XML" path="security-policy.xml"/>
      <ProtocolProvider type="XML" path="protocols.xml"/></SPConfig>"""
    settings = ground.file("shibboleth2.xml", text)
    ground.start("shibd", "-F", "-f", "-c", settings, port=port)
    site = Site(ground, "shib", f"ShibConfig {settings}")
    site.post_assertion("/Shibboleth.sso/SAML2/POST")
    site.assert_signed_in()
