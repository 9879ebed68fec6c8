// The texts about the data that is stored about a person.

import { language, type Language } from "../words";

interface DataWords {
  show: string;
  profile: string;
  login: string;
  created: string;
  ends: string;
  emails: string;
  card: string;
  externalId: string;
  identities: string;
  yes: string;
  records: string;
  reservations: string;
  waits: string;
  followed: string;
  changes: string;
  periods: string;
  reservationsGo: (days: string) => string;
  reservationsStay: string;
  messagesGo: (days: string) => string;
  changesGo: (days: string) => string;
  changesStay: string;
  addressesGo: (days: string) => string;
  addressesStay: string;
  accountGoes: (days: string) => string;
  accountStays: string;
  withoutPassword: string;
}

const texts: { [key in Language]: DataWords } = {
  en: {
    show: "Show my data",
    profile: "Profile",
    login: "Login",
    created: "Account created",
    ends: "Account ends",
    emails: "E-mail addresses",
    card: "Card number",
    externalId: "Number at your institution",
    identities: "Linked accounts",
    yes: "yes",
    records: "Records",
    reservations: "Reservations",
    waits: "Places on waiting lists",
    followed: "Libraries that you follow",
    changes: "Recorded changes",
    periods: "How long the library keeps it",
    reservationsGo: (days) => `Your name is removed from a reservation ${days} after its end.`,
    reservationsStay: "Reservations keep your name without a time limit.",
    messagesGo: (days) => `Messages and notifications are kept for at most ${days}.`,
    changesGo: (days) => `Recorded changes keep your name for ${days}.`,
    changesStay: "Recorded changes keep your name without a time limit.",
    addressesGo: (days) => `Your e-mail addresses are deleted ${days} after your account ends.`,
    addressesStay: "Your e-mail addresses are kept until your account is deleted.",
    accountGoes: (days) => `Your account is deleted ${days} after it ends.`,
    accountStays: "Your account is kept until you or the library delete it.",
    withoutPassword: "If you have no password at the library, log in again first and leave this field empty.",
  },
  de: {
    show: "Meine Daten anzeigen",
    profile: "Profil",
    login: "Anmeldename",
    created: "Konto angelegt",
    ends: "Konto endet",
    emails: "E-Mail-Adressen",
    card: "Ausweisnummer",
    externalId: "Kennung bei deiner Einrichtung",
    identities: "Verknüpfte Konten",
    yes: "ja",
    records: "Einträge",
    reservations: "Reservierungen",
    waits: "Plätze auf Wartelisten",
    followed: "Bibliotheken, denen du folgst",
    changes: "Protokollierte Änderungen",
    periods: "Wie lange die Bibliothek es speichert",
    reservationsGo: (days) => `Dein Name wird ${days} nach dem Ende einer Reservierung daraus entfernt.`,
    reservationsStay: "Reservierungen behalten deinen Namen ohne Frist.",
    messagesGo: (days) => `Nachrichten und Mitteilungen bleiben höchstens ${days} gespeichert.`,
    changesGo: (days) => `Protokollierte Änderungen behalten deinen Namen ${days} lang.`,
    changesStay: "Protokollierte Änderungen behalten deinen Namen ohne Frist.",
    addressesGo: (days) => `Deine E-Mail-Adressen werden ${days} nach dem Ende deines Kontos gelöscht.`,
    addressesStay: "Deine E-Mail-Adressen bleiben, bis dein Konto gelöscht wird.",
    accountGoes: (days) => `Dein Konto wird ${days} nach seinem Ende gelöscht.`,
    accountStays: "Dein Konto bleibt, bis du oder die Bibliothek es löscht.",
    withoutPassword:
      "Wenn du bei der Bibliothek kein Passwort hast, melde dich zuerst neu an und lass dieses Feld leer.",
  },
  fr: {
    show: "Afficher mes données",
    profile: "Profil",
    login: "Identifiant",
    created: "Compte créé",
    ends: "Fin du compte",
    emails: "Adresses e-mail",
    card: "Numéro de carte",
    externalId: "Numéro dans votre établissement",
    identities: "Comptes liés",
    yes: "oui",
    records: "Données enregistrées",
    reservations: "Réservations",
    waits: "Places en liste d’attente",
    followed: "Bibliothèques que vous suivez",
    changes: "Modifications consignées",
    periods: "Durée de conservation",
    reservationsGo: (days) => `Votre nom est retiré d’une réservation ${days} après sa fin.`,
    reservationsStay: "Les réservations gardent votre nom sans limite de durée.",
    messagesGo: (days) => `Les messages et les notifications sont conservés ${days} au plus.`,
    changesGo: (days) => `Les modifications consignées gardent votre nom pendant ${days}.`,
    changesStay: "Les modifications consignées gardent votre nom sans limite de durée.",
    addressesGo: (days) => `Vos adresses e-mail sont supprimées ${days} après la fin de votre compte.`,
    addressesStay: "Vos adresses e-mail sont conservées jusqu’à la suppression de votre compte.",
    accountGoes: (days) => `Votre compte est supprimé ${days} après sa fin.`,
    accountStays: "Votre compte est conservé jusqu’à sa suppression par vous ou par la bibliothèque.",
    withoutPassword:
      "Si vous n’avez pas de mot de passe à la bibliothèque, reconnectez-vous d’abord et laissez ce champ vide.",
  },
  zh: {
    show: "查看我的数据",
    profile: "个人资料",
    login: "登录名",
    created: "账户创建时间",
    ends: "账户终止时间",
    emails: "电子邮件地址",
    card: "借书证号",
    externalId: "机构内编号",
    identities: "关联账户",
    yes: "是",
    records: "记录",
    reservations: "预约",
    waits: "候补记录",
    followed: "您关注的图书馆",
    changes: "已记录的变更",
    periods: "图书馆的保存期限",
    reservationsGo: (days) => `预约结束${days}后，您的姓名将从中删除。`,
    reservationsStay: "预约记录会无限期保留您的姓名。",
    messagesGo: (days) => `消息和通知最多保存${days}。`,
    changesGo: (days) => `变更记录会将您的姓名保留${days}。`,
    changesStay: "变更记录会无限期保留您的姓名。",
    addressesGo: (days) => `账户终止${days}后，您的电子邮件地址将被删除。`,
    addressesStay: "您的电子邮件地址会保留到账户被删除为止。",
    accountGoes: (days) => `您的账户将在终止${days}后被删除。`,
    accountStays: "您的账户会保留到您或图书馆将其删除为止。",
    withoutPassword: "如果您在图书馆没有密码，请先重新登录，并将此栏留空。",
  },
};

/** The texts in the language of the page. */
export const w = () => texts[language()];
