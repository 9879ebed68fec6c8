// The texts of the views for admins. They are separate, because only admins need to load them.

import { Scope } from "../gen/carrel/v1/token_pb";
import { SignInProvider_Kind as Kind } from "../gen/carrel/v1/settings_pb";
import { SignInCheck_Outcome as Outcome } from "../gen/carrel/v1/sign_in_pb";
import { SyncUsersResponse_Step as Step } from "../gen/carrel/v1/user_pb";
import { language, type Language } from "../words";

interface AdminWords {
  institution: string;
  libraryName: string;
  pageAddress: string;
  idleMinutes: string;
  trustedDomains: string;
  staffSeePeople: string;
  patronsWriteToStaff: string;
  syncPeople: string;
  syncMeans: string;
  directoryFile: string;
  syncSteps: { [step: number]: (count: number) => string };
  loses: (count: number) => string;
  offerPassword: string;
  passwordOffered: (name: string) => string;
  rename: string;
  newLogin: string;
  renameMeans: string;
  doRename: string;
  renamed: (before: string, after: string) => string;
  merge: string;
  mergeTarget: string;
  mergeMeans: (goes: string, stays: string) => string;
  mergeOverlaps: string;
  reallyMerge: string;
  merged: string;
  closedRegistration: string;
  allowedOrigins: string;
  firstWeekday: string;
  monday: string;
  saturday: string;
  sunday: string;
  appearance: string;
  logo: string;
  removeLogo: string;
  colour: string;
  languages: string;
  limits: string;
  requestsPerSecond: string;
  logInsPerSecond: string;
  messagesPerMinute: string;
  retention: string;
  retentionWarning: string;
  reservationDays: string;
  messageDays: string;
  auditDays: string;
  addressDays: string;
  accountDays: string;
  review: string;
  reviewTitle: string;
  noChanges: string;
  nothing: string;
  removed: string;
  providers: string;
  noProviders: string;
  addProvider: string;
  newProvider: string;
  remove: string;
  shortName: string;
  buttonText: string;
  kind: string;
  kinds: { [kind: number]: string };
  address: string;
  clientId: string;
  secretFile: string;
  groupRules: string;
  admittedGroups: string;
  linksByEmail: string;
  roles: string;
  noRoles: string;
  addRole: string;
  removeRole: (group: string) => string;
  group: string;
  more: string;
  claims: string;
  options: string;
  check: string;
  outcomes: { [outcome: number]: string };
  trial: string;
  history: string;
  configuration: string;
  restore: string;
  restored: string;
  tokens: string;
  tokensMean: string;
  noTokens: string;
  newToken: string;
  account: string;
  purpose: string;
  roleAsItIs: string;
  scopes: string;
  scopeNames: { [scope: number]: string };
  days: string;
  createToken: string;
  tokenOnce: string;
  neverUsed: string;
  lastUsed: (time: string) => string;
  ends: (day: string) => string;
  ended: (day: string) => string;
  revoke: string;
  revokeMeans: (title: string) => string;
  reallyRevoke: string;
  revoked: string;
}

const texts: { [key in Language]: AdminWords } = {
  en: {
    institution: "Library",
    libraryName: "Name of the library",
    pageAddress: "Public address of this page",
    idleMinutes: "Minutes after which an unused session ends (0: after a week)",
    trustedDomains: "E-mail domains whose addresses count as verified, with commas between them",
    staffSeePeople: "Only staff can list the accounts",
    patronsWriteToStaff: "Patrons write to staff only",
    syncPeople: "Follow the directory",
    syncMeans: "The file lists everybody who belongs to the institution now. Accounts of people who are missing end.",
    directoryFile: "List of everybody",
    syncSteps: { [Step.CREATED]: (count) => `New: ${count}`, [Step.CHANGED]: (count) => `Changed: ${count}`, [Step.ENDED]: (count) => `Account ends: ${count}` },
    loses: (count) => ` (loses ${count} reservations)`,
    offerPassword: "Forgotten password",
    passwordOffered: (name) => `${name} can set a new password with this code, once and within a day:`,
    rename: "Rename",
    newLogin: "New login",
    renameMeans: "Reservations, strikes and messages stay with the person.",
    doRename: "Rename the account",
    renamed: (before, after) => `${before} is now ${after}`,
    merge: "Merge into another account",
    mergeTarget: "Login of the account that stays",
    mergeMeans: (goes, stays) =>
      `The account ${goes} is removed. Its reservations, places on waiting lists, strikes and messages move to ${stays}, which keeps its role and password. This cannot be undone.`,
    mergeOverlaps: "The two accounts have reservations at the same time. Cancel one of them first.",
    reallyMerge: "Really merge",
    merged: "The accounts are merged",
    closedRegistration: "Only staff create accounts",
    allowedOrigins: "Sites that may show widgets and call the API, one on each line",
    firstWeekday: "Day on which weekly quotas begin again",
    monday: "Monday",
    saturday: "Saturday",
    sunday: "Sunday",
    appearance: "Appearance",
    logo: "Logo, at most 32 KiB",
    removeLogo: "Remove the logo",
    colour: "Colour of buttons and links",
    languages: "Languages, the default first",
    limits: "Limits (empty means the default)",
    requestsPerSecond: "Requests a second of one account",
    logInsPerSecond: "Log-ins a second from one address",
    messagesPerMinute: "Messages a minute of one account",
    retention: "Forgetting personal data",
    retentionWarning:
      "Forgetting cannot be undone. The periods also apply to data that is already stored, and earlier settings do not bring it back.",
    reservationDays: "Days after its end until a reservation loses its holder (0: never)",
    messageDays: "Days until messages and notifications are deleted (0: after 180, which is the limit)",
    auditDays: "Days until an audit event loses its people and its note (0: never)",
    addressDays: "Days after the end of an account until its e-mail addresses are deleted (0: with the account)",
    accountDays: "Days after the end of an account until it is deleted (0: never)",
    review: "What would change?",
    reviewTitle: "Changes",
    noChanges: "Nothing would change.",
    nothing: "nothing",
    removed: "removed",
    providers: "Log-in with an account that people have already",
    noProviders: "People log in with name and password only.",
    addProvider: "Add a provider",
    newProvider: "New provider",
    remove: "Remove",
    shortName: "Short name, for addresses",
    buttonText: "Text on the button",
    kind: "Kind",
    kinds: {
      [Kind.OPENID_CONNECT]: "OpenID Connect",
      [Kind.PROXY]: "Proxy, for SAML, Shibboleth and CAS",
      [Kind.LDAP]: "LDAP or Active Directory",
      [Kind.SIP2]: "Library system (SIP2)",
    },
    address: "Address of the provider",
    clientId: "Client id",
    secretFile: "File with the secret, on each node",
    groupRules: "Names of groups, one on each line: group of the provider = group here",
    admittedGroups: "Groups that may log in, with commas between them (empty: everybody)",
    linksByEmail: "A verified e-mail address is enough to log in to an existing account",
    roles: "Roles by group. The first one that fits decides.",
    noRoles: "No group gives a role.",
    addRole: "Add a role",
    removeRole: (group) => `Remove the role of ${group || "this group"}`,
    group: "Group",
    more: "Names of fields, and options",
    claims: "Names of fields, one on each line: login = uid",
    options: "Options, one on each line: scopes = profile email",
    check: "Check the connection",
    outcomes: { [Outcome.OK]: "Right", [Outcome.WARNING]: "Warning", [Outcome.FAILED]: "Failed" },
    trial: "See what it says about you, and which groups and rules follow",
    history: "Earlier changes",
    configuration: "configuration of the nodes",
    restore: "Return to this",
    restored: "The earlier settings are in force again",
    tokens: "Tokens for programs",
    tokensMean: "A gate, a portal or a report logs in with a token instead of a person’s password.",
    noTokens: "There are no tokens.",
    newToken: "New token",
    account: "Account of the program",
    purpose: "Purpose",
    roleAsItIs: "As it is; a new account is a patron’s",
    scopes: "The program may",
    scopeNames: {
      [Scope.READ]: "Read",
      [Scope.BOOK]: "Book and check in",
      [Scope.STAFF]: "Do the work of the desk",
      [Scope.ADMIN]: "Change everything",
    },
    days: "Days until the token ends",
    createToken: "Create token",
    tokenOnce: "Copy the token now. It is shown only once.",
    neverUsed: "never used",
    lastUsed: (time) => `last used ${time}`,
    ends: (day) => `ends ${day}`,
    ended: (day) => `ended ${day}`,
    revoke: "Revoke",
    revokeMeans: (title) => `Revoke “${title}”? The program can no longer log in with it.`,
    reallyRevoke: "Really revoke",
    revoked: "The token is revoked",
  },
  de: {
    institution: "Bibliothek",
    libraryName: "Name der Bibliothek",
    pageAddress: "Öffentliche Adresse dieser Seite",
    idleMinutes: "Minuten, nach denen eine unbenutzte Sitzung endet (0: nach einer Woche)",
    trustedDomains: "E-Mail-Domains, deren Adressen als bestätigt gelten, mit Kommas getrennt",
    staffSeePeople: "Nur das Personal sieht die Liste der Konten",
    patronsWriteToStaff: "Nutzende schreiben nur dem Personal",
    syncPeople: "Dem Verzeichnis folgen",
    syncMeans: "Die Datei enthält alle, die jetzt zur Einrichtung gehören. Konten von Personen, die fehlen, enden.",
    directoryFile: "Liste aller Personen",
    syncSteps: { [Step.CREATED]: (count) => `Neu: ${count}`, [Step.CHANGED]: (count) => `Geändert: ${count}`, [Step.ENDED]: (count) => `Konto endet: ${count}` },
    loses: (count) => ` (verliert ${count} Reservierungen)`,
    offerPassword: "Passwort vergessen",
    passwordOffered: (name) => `Mit diesem Code kann ${name} einmal und innerhalb eines Tages ein neues Passwort setzen:`,
    rename: "Umbenennen",
    newLogin: "Neuer Anmeldename",
    renameMeans: "Reservierungen, Verwarnungen und Nachrichten bleiben bei der Person.",
    doRename: "Konto umbenennen",
    renamed: (before, after) => `${before} heißt jetzt ${after}`,
    merge: "Konten zusammenführen",
    mergeTarget: "Anmeldename des Kontos, das bleibt",
    mergeMeans: (goes, stays) =>
      `Das Konto ${goes} wird entfernt. Seine Reservierungen, Plätze auf Wartelisten, Verwarnungen und Nachrichten gehen an das Konto ${stays}, das Rolle und Passwort behält. Das lässt sich nicht rückgängig machen.`,
    mergeOverlaps: "Die beiden Konten haben Reservierungen zur selben Zeit. Storniere zuerst eine davon.",
    reallyMerge: "Wirklich zusammenführen",
    merged: "Die Konten sind zusammengeführt",
    closedRegistration: "Nur das Personal legt Konten an",
    allowedOrigins: "Websites, die Widgets zeigen und die API aufrufen dürfen, eine je Zeile",
    firstWeekday: "Tag, an dem Wochenkontingente neu beginnen",
    monday: "Montag",
    saturday: "Samstag",
    sunday: "Sonntag",
    appearance: "Erscheinungsbild",
    logo: "Logo, höchstens 32 KiB",
    removeLogo: "Logo entfernen",
    colour: "Farbe von Schaltflächen und Links",
    languages: "Sprachen, die Standardsprache zuerst",
    limits: "Grenzen (leer bedeutet Standard)",
    requestsPerSecond: "Anfragen eines Kontos pro Sekunde",
    logInsPerSecond: "Anmeldungen von einer Adresse pro Sekunde",
    messagesPerMinute: "Nachrichten eines Kontos pro Minute",
    retention: "Persönliche Daten vergessen",
    retentionWarning:
      "Das Vergessen lässt sich nicht rückgängig machen. Die Fristen gelten auch für schon gespeicherte Daten, und frühere Einstellungen bringen sie nicht zurück.",
    reservationDays: "Tage nach ihrem Ende, bis eine Reservierung anonym wird (0: nie)",
    messageDays: "Tage, bis Nachrichten und Mitteilungen gelöscht werden (0: nach der Höchstdauer von 180)",
    auditDays: "Tage, bis ein Eintrag im Protokoll Personen und Notiz verliert (0: nie)",
    addressDays: "Tage nach dem Ende eines Kontos, bis seine E-Mail-Adressen gelöscht werden (0: mit dem Konto)",
    accountDays: "Tage nach dem Ende eines Kontos, bis es gelöscht wird (0: nie)",
    review: "Was würde sich ändern?",
    reviewTitle: "Änderungen",
    noChanges: "Es würde sich nichts ändern.",
    nothing: "nichts",
    removed: "entfernt",
    providers: "Anmeldung mit einem Konto, das es schon gibt",
    noProviders: "Die Anmeldung geht nur mit Name und Passwort.",
    addProvider: "Anbieter hinzufügen",
    newProvider: "Neuer Anbieter",
    remove: "Entfernen",
    shortName: "Kurzer Name, für Adressen",
    buttonText: "Text auf dem Knopf",
    kind: "Art",
    kinds: {
      [Kind.OPENID_CONNECT]: "OpenID Connect",
      [Kind.PROXY]: "Proxy, für SAML, Shibboleth und CAS",
      [Kind.LDAP]: "LDAP oder Active Directory",
      [Kind.SIP2]: "Bibliothekssystem (SIP2)",
    },
    address: "Adresse des Anbieters",
    clientId: "Client-ID",
    secretFile: "Datei mit dem Geheimnis, auf jedem Knoten",
    groupRules: "Namen der Gruppen, eine je Zeile: Gruppe des Anbieters = Gruppe hier",
    admittedGroups: "Gruppen, die sich anmelden dürfen, mit Kommas getrennt (leer: alle)",
    linksByEmail: "Eine bestätigte E-Mail-Adresse genügt für die Anmeldung an einem vorhandenen Konto",
    roles: "Rollen nach Gruppe. Die erste, die passt, entscheidet.",
    noRoles: "Keine Gruppe gibt eine Rolle.",
    addRole: "Rolle hinzufügen",
    removeRole: (group) => `Rolle von ${group || "dieser Gruppe"} entfernen`,
    group: "Gruppe",
    more: "Namen der Felder und Optionen",
    claims: "Namen der Felder, eines je Zeile: login = uid",
    options: "Optionen, eine je Zeile: scopes = profile email",
    check: "Verbindung prüfen",
    outcomes: { [Outcome.OK]: "Richtig", [Outcome.WARNING]: "Warnung", [Outcome.FAILED]: "Fehler" },
    trial: "Ansehen, was er über dich sagt und welche Gruppen und Regeln daraus folgen",
    history: "Frühere Änderungen",
    configuration: "Konfiguration der Knoten",
    restore: "Hierhin zurückkehren",
    restored: "Die früheren Einstellungen gelten wieder",
    tokens: "Tokens für Programme",
    tokensMean: "Eine Schranke, ein Portal oder ein Bericht meldet sich mit einem Token an statt mit dem Passwort einer Person.",
    noTokens: "Es gibt keine Tokens.",
    newToken: "Neues Token",
    account: "Konto des Programms",
    purpose: "Zweck",
    roleAsItIs: "Wie bisher; ein neues Konto ist das einer Leserin oder eines Lesers",
    scopes: "Das Programm darf",
    scopeNames: {
      [Scope.READ]: "Lesen",
      [Scope.BOOK]: "Buchen und einchecken",
      [Scope.STAFF]: "Die Arbeit der Theke tun",
      [Scope.ADMIN]: "Alles ändern",
    },
    days: "Tage, bis das Token endet",
    createToken: "Token anlegen",
    tokenOnce: "Kopiere das Token jetzt. Es wird nur dieses eine Mal gezeigt.",
    neverUsed: "nie benutzt",
    lastUsed: (time) => `zuletzt benutzt ${time}`,
    ends: (day) => `endet ${day}`,
    ended: (day) => `endete ${day}`,
    revoke: "Widerrufen",
    revokeMeans: (title) => `„${title}“ widerrufen? Das Programm kann sich damit nicht mehr anmelden.`,
    reallyRevoke: "Wirklich widerrufen",
    revoked: "Das Token ist widerrufen",
  },
  fr: {
    institution: "Bibliothèque",
    libraryName: "Nom de la bibliothèque",
    pageAddress: "Adresse publique de cette page",
    idleMinutes: "Minutes après lesquelles une session inutilisée se termine (0 : après une semaine)",
    trustedDomains: "Domaines dont les adresses e-mail sont considérées comme vérifiées, séparés par des virgules",
    staffSeePeople: "Seul le personnel voit la liste des comptes",
    patronsWriteToStaff: "Les usagers n’écrivent qu’au personnel",
    syncPeople: "Suivre l’annuaire",
    syncMeans: "Le fichier contient toutes les personnes qui font partie de l’établissement maintenant. Les comptes des personnes absentes prennent fin.",
    directoryFile: "Liste de toutes les personnes",
    syncSteps: { [Step.CREATED]: (count) => `Nouveaux : ${count}`, [Step.CHANGED]: (count) => `Modifiés : ${count}`, [Step.ENDED]: (count) => `Comptes qui prennent fin : ${count}` },
    loses: (count) => ` (perd ${count} réservations)`,
    offerPassword: "Mot de passe oublié",
    passwordOffered: (name) => `Avec ce code, ${name} peut choisir un nouveau mot de passe, une fois et dans la journée :`,
    rename: "Renommer",
    newLogin: "Nouvel identifiant",
    renameMeans: "La personne garde ses réservations, ses avertissements et ses messages.",
    doRename: "Renommer le compte",
    renamed: (before, after) => `${before} s’appelle maintenant ${after}`,
    merge: "Fusionner deux comptes",
    mergeTarget: "Identifiant du compte qui reste",
    mergeMeans: (goes, stays) =>
      `Le compte ${goes} est supprimé. Ses réservations, places en liste d’attente, avertissements et messages passent à ${stays}, qui garde son rôle et son mot de passe. Cette action est irréversible.`,
    mergeOverlaps: "Les deux comptes ont des réservations au même moment. Annulez d’abord l’une d’elles.",
    reallyMerge: "Fusionner vraiment",
    merged: "Les comptes sont fusionnés",
    closedRegistration: "Seul le personnel crée des comptes",
    allowedOrigins: "Sites qui peuvent afficher les widgets et appeler l’API, un par ligne",
    firstWeekday: "Jour où les quotas hebdomadaires recommencent",
    monday: "Lundi",
    saturday: "Samedi",
    sunday: "Dimanche",
    appearance: "Apparence",
    logo: "Logo, 32 Kio au plus",
    removeLogo: "Retirer le logo",
    colour: "Couleur des boutons et des liens",
    languages: "Langues, en commençant par la langue par défaut",
    limits: "Limites (vide signifie par défaut)",
    requestsPerSecond: "Requêtes par seconde et par compte",
    logInsPerSecond: "Connexions par seconde et par adresse",
    messagesPerMinute: "Messages par minute et par compte",
    retention: "Effacement des données personnelles",
    retentionWarning:
      "L’effacement est irréversible. Les durées s’appliquent aussi aux données déjà enregistrées, et les anciens réglages ne les rétablissent pas.",
    reservationDays: "Jours entre la fin d’une réservation et son anonymisation (0 : jamais)",
    messageDays: "Jours avant la suppression des messages et des notifications (0 : après 180, le maximum)",
    auditDays: "Jours avant qu’une entrée du journal perde ses noms et sa note (0 : jamais)",
    addressDays: "Jours entre la fin d’un compte et la suppression de ses adresses e-mail (0 : avec le compte)",
    accountDays: "Jours entre la fin d’un compte et sa suppression (0 : jamais)",
    review: "Qu’est-ce qui changerait ?",
    reviewTitle: "Modifications",
    noChanges: "Rien ne changerait.",
    nothing: "rien",
    removed: "supprimé",
    providers: "Connexion avec un compte existant",
    noProviders: "On se connecte seulement avec un nom et un mot de passe.",
    addProvider: "Ajouter un fournisseur",
    newProvider: "Nouveau fournisseur",
    remove: "Supprimer",
    shortName: "Nom court, pour les adresses",
    buttonText: "Texte du bouton",
    kind: "Type",
    kinds: {
      [Kind.OPENID_CONNECT]: "OpenID Connect",
      [Kind.PROXY]: "Proxy, pour SAML, Shibboleth et CAS",
      [Kind.LDAP]: "LDAP ou Active Directory",
      [Kind.SIP2]: "Système de bibliothèque (SIP2)",
    },
    address: "Adresse du fournisseur",
    clientId: "Identifiant du client",
    secretFile: "Fichier du secret, sur chaque nœud",
    groupRules: "Noms des groupes, un par ligne : groupe du fournisseur = groupe ici",
    admittedGroups: "Groupes qui peuvent se connecter, séparés par des virgules (vide : tout le monde)",
    linksByEmail: "Une adresse e-mail vérifiée suffit pour se connecter à un compte existant",
    roles: "Rôles par groupe. Le premier qui convient décide.",
    noRoles: "Aucun groupe ne donne de rôle.",
    addRole: "Ajouter un rôle",
    removeRole: (group) => `Supprimer le rôle de ${group || "ce groupe"}`,
    group: "Groupe",
    more: "Noms des champs et options",
    claims: "Noms des champs, un par ligne : login = uid",
    options: "Options, une par ligne : scopes = profile email",
    check: "Vérifier la connexion",
    outcomes: { [Outcome.OK]: "Correct", [Outcome.WARNING]: "Attention", [Outcome.FAILED]: "Échec" },
    trial: "Voir ce qu’il dit de vous, et quels groupes et règles en découlent",
    history: "Modifications précédentes",
    configuration: "configuration des nœuds",
    restore: "Revenir à cet état",
    restored: "Les anciens réglages sont de nouveau en vigueur",
    tokens: "Jetons pour les programmes",
    tokensMean: "Un portique, un portail ou un rapport se connecte avec un jeton, et non avec le mot de passe d’une personne.",
    noTokens: "Il n’y a pas de jeton.",
    newToken: "Nouveau jeton",
    account: "Compte du programme",
    purpose: "Usage",
    roleAsItIs: "Inchangé ; un nouveau compte est celui d’un lecteur",
    scopes: "Le programme peut",
    scopeNames: {
      [Scope.READ]: "Lire",
      [Scope.BOOK]: "Réserver et pointer",
      [Scope.STAFF]: "Faire le travail de l’accueil",
      [Scope.ADMIN]: "Tout modifier",
    },
    days: "Jours jusqu’à la fin du jeton",
    createToken: "Créer le jeton",
    tokenOnce: "Copiez le jeton maintenant. Il n’est affiché qu’une seule fois.",
    neverUsed: "jamais utilisé",
    lastUsed: (time) => `dernière utilisation ${time}`,
    ends: (day) => `se termine ${day}`,
    ended: (day) => `s’est terminé ${day}`,
    revoke: "Révoquer",
    revokeMeans: (title) => `Révoquer « ${title} » ? Le programme ne pourra plus se connecter avec ce jeton.`,
    reallyRevoke: "Révoquer vraiment",
    revoked: "Le jeton est révoqué",
  },
  zh: {
    institution: "图书馆",
    libraryName: "图书馆名称",
    pageAddress: "本页面的公开地址",
    idleMinutes: "会话闲置多少分钟后结束（0：一周后）",
    trustedDomains: "其地址视为已验证的电子邮件域名，用逗号分隔",
    staffSeePeople: "只有工作人员可以查看账户列表",
    patronsWriteToStaff: "读者只能给工作人员写信",
    syncPeople: "与机构名册同步",
    syncMeans: "该文件包含目前属于本机构的所有人。不在其中的人的账户将终止。",
    directoryFile: "全体人员名单",
    syncSteps: { [Step.CREATED]: (count) => `新建：${count}`, [Step.CHANGED]: (count) => `更改：${count}`, [Step.ENDED]: (count) => `账户终止：${count}` },
    loses: (count) => `（失去 ${count} 个预约）`,
    offerPassword: "忘记密码",
    passwordOffered: (name) => `${name} 可在一天内用此代码设置一次新密码：`,
    rename: "重命名",
    newLogin: "新的登录名",
    renameMeans: "预约、违约记录和消息仍归此人所有。",
    doRename: "重命名账户",
    renamed: (before, after) => `${before} 已更名为 ${after}`,
    merge: "合并到另一个账户",
    mergeTarget: "要保留的账户的登录名",
    mergeMeans: (goes, stays) => `账户 ${goes} 将被移除。其预约、候补、违约记录和消息将转到 ${stays}，后者的角色和密码不变。此操作无法撤销。`,
    mergeOverlaps: "两个账户在同一时段都有预约。请先取消其中一个。",
    reallyMerge: "确认合并",
    merged: "账户已合并",
    closedRegistration: "只有工作人员可以创建账户",
    allowedOrigins: "可以显示小组件并调用 API 的网站，每行一个",
    firstWeekday: "每周配额重新计算的日子",
    monday: "星期一",
    saturday: "星期六",
    sunday: "星期日",
    appearance: "外观",
    logo: "标志（最大 32 KiB）",
    removeLogo: "移除标志",
    colour: "按钮和链接的颜色",
    languages: "语言（第一个为默认语言）",
    limits: "限制（留空则使用默认值）",
    requestsPerSecond: "每个账户每秒的请求数",
    logInsPerSecond: "每个地址每秒的登录次数",
    messagesPerMinute: "每个账户每分钟的消息数",
    retention: "清除个人数据",
    retentionWarning: "清除无法撤销。这些期限也适用于已保存的数据，恢复以前的设置也无法找回。",
    reservationDays: "预约结束多少天后删除预约人（0：永不）",
    messageDays: "多少天后删除消息和通知（0：最长期限 180 天）",
    auditDays: "多少天后删除审计记录中的人员和备注（0：永不）",
    addressDays: "账户终止多少天后删除其电子邮件地址（0：随账户删除）",
    accountDays: "账户终止多少天后将其删除（0：永不）",
    review: "会有哪些变化？",
    reviewTitle: "变更",
    noChanges: "不会有任何变化。",
    nothing: "无",
    removed: "已移除",
    providers: "使用已有账户登录",
    noProviders: "只能使用用户名和密码登录。",
    addProvider: "添加提供方",
    newProvider: "新的提供方",
    remove: "移除",
    shortName: "用于地址的简短名称",
    buttonText: "按钮上的文字",
    kind: "类型",
    kinds: {
      [Kind.OPENID_CONNECT]: "OpenID Connect",
      [Kind.PROXY]: "代理（用于 SAML、Shibboleth 和 CAS）",
      [Kind.LDAP]: "LDAP 或 Active Directory",
      [Kind.SIP2]: "图书馆系统（SIP2）",
    },
    address: "提供方的地址",
    clientId: "客户端 ID",
    secretFile: "每个节点上的密钥文件",
    groupRules: "群组名称，每行一个：提供方的群组 = 此处的群组",
    admittedGroups: "可以登录的群组，用逗号分隔（留空：所有人）",
    linksByEmail: "凭已验证的电子邮件地址即可登录已有账户",
    roles: "按群组分配角色。以第一条符合的规则为准。",
    noRoles: "没有群组带来角色。",
    addRole: "添加角色",
    removeRole: (group) => `移除${group || "该群组"}的角色`,
    group: "群组",
    more: "字段名称和选项",
    claims: "字段名称，每行一个：login = uid",
    options: "选项，每行一个：scopes = profile email",
    check: "检查连接",
    outcomes: { [Outcome.OK]: "正常", [Outcome.WARNING]: "警告", [Outcome.FAILED]: "失败" },
    trial: "查看它提供的关于您的信息，以及由此得出的群组和规则",
    history: "以前的变更",
    configuration: "节点配置",
    restore: "恢复到此版本",
    restored: "以前的设置已重新生效",
    tokens: "程序令牌",
    tokensMean: "闸机、门户或报表使用令牌登录，而不是使用某个人的密码。",
    noTokens: "没有令牌。",
    newToken: "新令牌",
    account: "程序的账户",
    purpose: "用途",
    roleAsItIs: "保持不变；新账户为读者账户",
    scopes: "该程序可以",
    scopeNames: {
      [Scope.READ]: "读取",
      [Scope.BOOK]: "预订和签到",
      [Scope.STAFF]: "处理服务台工作",
      [Scope.ADMIN]: "更改所有内容",
    },
    days: "令牌的有效天数",
    createToken: "创建令牌",
    tokenOnce: "请立即复制令牌。它只显示这一次。",
    neverUsed: "从未使用",
    lastUsed: (time) => `上次使用：${time}`,
    ends: (day) => `到期：${day}`,
    ended: (day) => `已于 ${day} 到期`,
    revoke: "撤销",
    revokeMeans: (title) => `撤销“${title}”？该程序将无法再用它登录。`,
    reallyRevoke: "确认撤销",
    revoked: "令牌已撤销",
  },
};

/** The texts in the language of the page. */
export const w = () => texts[language()];
