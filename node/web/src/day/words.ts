// The texts for changing and repeating a reservation.

import { language, type Language } from "../words";

const en = {
  change: "Change",
  save: "Save the change",
  moved: "Your seat is now",
  undo: "Undo",
  weekly: "Repeat weekly",
  bookWeeks: "Book the free weeks",
};

const texts: { [key in Language]: typeof en } = {
  en,
  de: {
    change: "Ändern",
    save: "Änderung speichern",
    moved: "Dein Platz ist jetzt",
    undo: "Rückgängig",
    weekly: "Wöchentlich",
    bookWeeks: "Freie Wochen buchen",
  },
  fr: {
    change: "Modifier",
    save: "Enregistrer",
    moved: "Votre place est maintenant",
    undo: "Annuler la modification",
    weekly: "Chaque semaine",
    bookWeeks: "Réserver les semaines libres",
  },
  zh: {
    change: "更改",
    save: "保存更改",
    moved: "您现在的座位是",
    undo: "撤销",
    weekly: "每周重复",
    bookWeeks: "预约有空位的周",
  },
};

export const w = () => texts[language()];
